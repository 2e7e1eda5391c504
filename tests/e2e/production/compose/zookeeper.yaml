# A file from before KRaft with one broker, and a second one that must not start. ZooKeeper is
# Debian's, with the Java of this machine.
services:
  keeper:
    image: samsa
    volumes: ['/usr:/usr:ro', '/etc:/etc:ro', '${JAVA_FOLDER}:/java:ro']
    command:
      - /java/bin/java
      - -Dzookeeper.admin.enableServer=false
      - -cp
      - /usr/share/java/zookeeper.jar
      - org.apache.zookeeper.server.ZooKeeperServerMain
      - '2181'
      - /tmp/zookeeper
    healthcheck: { disable: true }

  kafka:
    image: samsa
    depends_on: [keeper]
    ports: ['127.0.0.1:9092:9092']
    environment: &settings
      KAFKA_BROKER_ID: 1
      KAFKA_ZOOKEEPER_CONNECT: keeper:2181
      KAFKA_ADVERTISED_LISTENERS: NEAR://kafka:9093,FAR://localhost:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: NEAR:PLAINTEXT,FAR:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: NEAR
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
    volumes: ['records:/var/lib/kafka/data']

  second:
    image: samsa
    profiles: [second]
    environment: { <<: *settings, KAFKA_BROKER_ID: 0 }

volumes:
  records:
