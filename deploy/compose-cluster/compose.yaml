# Three nodes without authentication, of which one may fail. Clients on this machine use
# localhost:9092, 9192 and 9292, and other containers samsa-N:19092. See docs/operate/docker.md.
name: samsa-cluster

x-node: &node
  image: samsa
  pull_policy: never
  restart: unless-stopped
  stop_grace_period: 5m

x-settings: &settings
  CLUSTER_ID: c2Ftc2EtaW4tY29tcG9zZQ # `samsa storage random-uuid` makes another
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@samsa-1:9093,2@samsa-2:9093,3@samsa-3:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_LISTENERS: PLAINTEXT://:19092,HOST://:9092,CONTROLLER://:9093
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  SAMSA_BOOTSTRAP_SERVERS: localhost:19092 # for commands in the containers

services:
  samsa-1:
    <<: *node
    hostname: samsa-1
    ports: ['127.0.0.1:9092:9092']
    volumes: ['data-1:/var/lib/kafka/data']
    environment:
      <<: *settings
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://samsa-1:19092,HOST://localhost:9092

  samsa-2:
    <<: *node
    hostname: samsa-2
    ports: ['127.0.0.1:9192:9092']
    volumes: ['data-2:/var/lib/kafka/data']
    environment:
      <<: *settings
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://samsa-2:19092,HOST://localhost:9192

  samsa-3:
    <<: *node
    hostname: samsa-3
    ports: ['127.0.0.1:9292:9092']
    volumes: ['data-3:/var/lib/kafka/data']
    environment:
      <<: *settings
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://samsa-3:19092,HOST://localhost:9292

volumes:
  data-1:
  data-2:
  data-3:
