apiVersion: v2
name: samsa
description: The operator of Samsa, Apache Kafka's platform in TypeScript, and optionally a cluster
type: application
version: 0.1.0
appVersion: 0.1.0
# StatefulSets with a first ordinal.
kubeVersion: '>=1.31.0-0'
keywords: [kafka, operator, streaming]
