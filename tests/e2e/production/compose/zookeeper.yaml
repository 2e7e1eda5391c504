# The only broker of a file from before KRaft, without its ZooKeeper.
services:
  kafka:
    image: samsa
    ports: ['127.0.0.1:9092:9092']
    environment:
      KAFKA_BROKER_ID: 0
      KAFKA_ZOOKEEPER_CONNECT: keeper:2181
      KAFKA_ADVERTISED_LISTENERS: NEAR://kafka:9093,FAR://localhost:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: NEAR:PLAINTEXT,FAR:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: NEAR
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
    volumes: ['records:/var/lib/kafka/data']

volumes:
  records:
