# Alerts of the usual kind, on the series of exporter-rules.yml.
groups:
  - name: kafka
    rules:
      - alert: UnderReplicatedPartitions
        expr: kafka_server_replicamanager_underreplicatedpartitions > 0
        for: 2s
      - alert: UnderMinIsr
        expr: kafka_server_replicamanager_underminisrpartitioncount > 0
      - alert: FencedBroker
        expr: max(kafka_controller_kafkacontroller_fencedbrokercount) > 0
      - alert: NotOneActiveController
        expr: sum(kafka_controller_kafkacontroller_activecontrollercount) != 1
      - alert: OfflinePartitions
        expr: max(kafka_controller_kafkacontroller_offlinepartitionscount) > 0
      - alert: OfflineLogDirectory
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0
