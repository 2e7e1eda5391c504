# The habits of files for confluentinc/cp-kafka: a command that edits the start scripts, nc as the
# health check, and a second container that waits with cub and creates the topics.
services:
  kafka:
    image: samsa
    ports: ['127.0.0.1:9092:9092']
    command:
      - sh
      - -ec
      - |
        sed -i /ZOOKEEPER/d /etc/confluent/docker/configure
        echo 'kafka-storage format -g -t Zml4dHVyZS1jb25mbHVlbg -c /etc/kafka/kafka.properties' >> /etc/confluent/docker/ensure
        exec /etc/confluent/docker/run
    environment:
      KAFKA_NODE_ID: 4
      KAFKA_PROCESS_ROLES: controller,broker
      KAFKA_CONTROLLER_QUORUM_VOTERS: 4@kafka:7000
      KAFKA_CONTROLLER_LISTENER_NAMES: VOTES
      KAFKA_LISTENERS: VOTES://kafka:7000,PLAINTEXT://kafka:7001,OUT_SIDE://:9092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:7001,OUT_SIDE://localhost:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: VOTES:PLAINTEXT,PLAINTEXT:PLAINTEXT,OUT_SIDE:PLAINTEXT
      KAFKA_AUTO_CREATE_TOPICS_ENABLE: 'false'
      KAFKA_CONFLUENT_SUPPORT_METRICS_ENABLE: 'false'
      KAFKA_JMX_PORT: 7002
    volumes: ['records:/var/lib/kafka/data']
    healthcheck:
      { test: nc -z localhost 9092 && echo > /dev/tcp/kafka/7001, interval: 3s, retries: 40 }

  topics:
    image: samsa
    entrypoint: [/bin/sh, -ec]
    command:
      - |
        cub kafka-ready -b kafka:7001 1 120
        cub kafka-ready 2 5 -b kafka:7001 && exit 1
        /usr/bin/kafka-topics --bootstrap-server kafka:7001 --create --if-not-exists --topic orders

  application:
    image: samsa
    command: sleep infinity
    stop_signal: SIGKILL
    depends_on:
      topics: { condition: service_completed_successfully }

volumes:
  records:
