# One node with all services, without authentication. Clients on this machine use localhost:9092,
# and other containers samsa:19092. See docs/operate/docker.md.
services:
  samsa:
    image: samsa
    build: .
    pull_policy: never
    restart: unless-stopped
    stop_grace_period: 5m
    ports:
      - 127.0.0.1:9092:9092
      - 127.0.0.1:8080:8080 # the console
      - 127.0.0.1:8081:8081 # the schema registry
      - 127.0.0.1:8083:8083 # Connect
      - 127.0.0.1:8088:8088 # streaming SQL
    command: /etc/kafka/docker/run --with all
    environment:
      KAFKA_ADVERTISED_LISTENERS: HOST://localhost:9092,PLAINTEXT://samsa:19092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,PLAINTEXT:PLAINTEXT
      SAMSA_CONSOLE_LISTENER: 0.0.0.0:8080
      SAMSA_CONSOLE_AUTHENTICATION_METHOD: NONE
      SAMSA_REGISTRY_LISTENER: 0.0.0.0:8081
      SAMSA_REGISTRY_AUTHENTICATION_METHOD: NONE
      SAMSA_CONNECT_LISTENER: 0.0.0.0:8083
      SAMSA_CONNECT_AUTHENTICATION_METHOD: NONE
      SAMSA_SQL_LISTENER: 0.0.0.0:8088
      SAMSA_SQL_AUTHENTICATION_METHOD: NONE
      SAMSA_HTTP_ALLOWED_HOSTS: samsa
    volumes:
      - data:/var/lib/kafka/data

volumes:
  data:
