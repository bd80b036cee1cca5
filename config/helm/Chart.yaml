apiVersion: v2
name: barnabas
description: A cluster of Barnabas, a broker that speaks Kafka's protocol
type: application
version: 0.1.0
kubeVersion: ">=1.25.0-0"
