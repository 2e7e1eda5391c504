# The habits of files for apache/kafka: no CLUSTER_ID, a mounted file, tools in /opt/kafka/bin, and
# a volume at that image's default directory.
x-quorum: &quorum
  KAFKA_CONTROLLER_QUORUM_VOTERS: 7@quorum:7000
  KAFKA_CONTROLLER_LISTENER_NAMES: VOTES
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: VOTES:PLAINTEXT,PLAINTEXT:PLAINTEXT

services:
  quorum:
    image: samsa
    environment:
      <<: *quorum
      KAFKA_NODE_ID: 7
      KAFKA_PROCESS_ROLES: controller
      KAFKA_LISTENERS: VOTES://:7000
      KAFKA_LOG_DIRS: /var/lib/kafka/data
    volumes: ['metadata:/var/lib/kafka/data']

  kafka:
    image: samsa
    user: root
    depends_on: [quorum]
    ports: ['127.0.0.1:9092:9092']
    environment: *quorum
    configs: [{ source: broker, target: /mnt/shared/config/server.properties }]
    volumes: ['records:/tmp/kafka-logs']
    healthcheck:
      test: ./opt/kafka/bin/kafka-cluster.sh cluster-id --bootstrap-server localhost:9092
      interval: 3s
      retries: 40

configs:
  broker:
    content: |
      node.id=8
      process.roles=broker
      advertised.listeners=PLAINTEXT://localhost:9092

volumes:
  metadata:
  records:
