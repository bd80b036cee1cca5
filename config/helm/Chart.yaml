apiVersion: v2
name: barnabas
description: A cluster of Barnabas, a broker that speaks Kafka's protocol
type: application
version: 0.7.0-SNAPSHOT
appVersion: 0.7.0-SNAPSHOT
kubeVersion: ">=1.25.0-0"
