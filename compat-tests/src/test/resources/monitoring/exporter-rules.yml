# Rules for the Prometheus JMX exporter, of the kind that deployments of Kafka use. They know only Kafka's MBeans.
lowercaseOutputName: true
rules:
  - pattern: 'kafka.server<type=(raft-metrics|raft-channel-metrics)><>([a-z-]+): [-\dN]'
    name: kafka_server_$1_$2
  - pattern: 'kafka.server<type=raft-metrics><>current-state: (\w+)'
    name: kafka_server_raft_metrics_current_state
    value: 1
    labels: {state: $1}
  - pattern: 'kafka.server<type=socket-server-metrics, clientSoftwareName=(.+), clientSoftwareVersion=(.+), listener=(.+), networkProcessor=(\d+)><>connections:'
    name: kafka_server_connections_by_software
    labels: {software: $1, version: $2, listener: $3, processor: $4}
  - pattern: 'kafka.server<type=socket-server-metrics, listener=(.+), networkProcessor=(\d+)><>([a-z-]+):'
    name: kafka_server_sockets_$3
    labels: {listener: $1, processor: $2}
  - pattern: 'kafka.server<type=(Produce|Fetch|Request), client-id=(.+)><>([a-z-]+):'
    name: kafka_server_$1_$3
    labels: {client: $2}

  # Meters, gauges and histograms, each with two, one or no further keys.
  - pattern: 'kafka.(\w+)<type=(\w+), name=(\w+)PerSec, (\w+)=(.+), (\w+)=(.+)><>Count:'
    name: kafka_$1_$2_$3_total
    type: COUNTER
    labels: {$4: $5, $6: $7}
  - pattern: 'kafka.(\w+)<type=(\w+), name=(\w+)PerSec, (\w+)=(.+)><>Count:'
    name: kafka_$1_$2_$3_total
    type: COUNTER
    labels: {$4: $5}
  - pattern: 'kafka.(\w+)<type=(\w+), name=(\w+)PerSec><>Count:'
    name: kafka_$1_$2_$3_total
    type: COUNTER
  - pattern: 'kafka.(\w+)<type=(\w+), name=([\w-]+), (\w+)=(.+), (\w+)=(.+)><>Value:'
    name: kafka_$1_$2_$3
    type: GAUGE
    labels: {$4: $5, $6: $7}
  - pattern: 'kafka.(\w+)<type=(\w+), name=([\w-]+), (\w+)=(.+)><>Value:'
    name: kafka_$1_$2_$3
    type: GAUGE
    labels: {$4: $5}
  - pattern: 'kafka.(\w+)<type=(\w+), name=([\w-]+)><>Value:'
    name: kafka_$1_$2_$3
    type: GAUGE
  - pattern: 'kafka.(\w+)<type=(\w+), name=(\w+), (\w+)=(.+)><>(\d+)thPercentile:'
    name: kafka_$1_$2_$3
    type: GAUGE
    labels: {$4: $5, quantile: 0.$6}
  - pattern: 'kafka.(\w+)<type=(\w+), name=(\w+)><>(\d+)thPercentile:'
    name: kafka_$1_$2_$3
    type: GAUGE
    labels: {quantile: 0.$4}
  - pattern: 'kafka.(\w+)<type=(\w+), name=(\w+)Percent><>MeanRate:'
    name: kafka_$1_$2_$3_percent
    type: GAUGE
