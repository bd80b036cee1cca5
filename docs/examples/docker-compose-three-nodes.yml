# docker compose -f docker-compose-three-nodes.yml up -d --wait
# Three nodes, each broker and controller. Every record has three replicas, and clients go on while one node is stopped or recreated.
# Programs on this machine connect to localhost:19091,localhost:19092,localhost:19093, and other services of this file to
# kafka-1:9092,kafka-2:9092,kafka-3:9092.
# The file has nothing that is special to Barnabas: KAFKA_IMAGE=apache/kafka:4.4.0 runs Apache Kafka, on volumes of its own.
x-node: &node
  image: ${KAFKA_IMAGE:-barnabas:latest}
  stop_grace_period: 1m
  healthcheck:
    test: ["CMD-SHELL", "/opt/kafka/bin/kafka-cluster.sh cluster-id --bootstrap-server localhost:9092"]
    interval: 10s
    timeout: 30s
    retries: 10

x-settings: &settings
  # Give each cluster an id of its own: `kafka-storage.sh random-uuid` prints one.
  CLUSTER_ID: 4L6g3nShT-eMCtK--X86sw
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
  KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093,HOST://:9094
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,HOST:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: PLAINTEXT
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  KAFKA_LOG_DIRS: /var/lib/kafka/data

services:
  kafka-1:
    <<: *node
    ports:
      - "127.0.0.1:19091:9094"
    environment:
      <<: *settings
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-1:9092,HOST://localhost:19091
    volumes:
      - kafka-1-data:/var/lib/kafka/data

  kafka-2:
    <<: *node
    ports:
      - "127.0.0.1:19092:9094"
    environment:
      <<: *settings
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-2:9092,HOST://localhost:19092
    volumes:
      - kafka-2-data:/var/lib/kafka/data

  kafka-3:
    <<: *node
    ports:
      - "127.0.0.1:19093:9094"
    environment:
      <<: *settings
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-3:9092,HOST://localhost:19093
    volumes:
      - kafka-3-data:/var/lib/kafka/data

volumes:
  kafka-1-data:
  kafka-2-data:
  kafka-3-data:
