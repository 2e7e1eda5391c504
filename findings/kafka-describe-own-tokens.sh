#!/usr/bin/env bash
# Apache Kafka's kafka-delegation-tokens --describe without --owner-principal.
#
# Expected: it lists the caller's own tokens. The tool's help promises that, and it announces a request "for current user".
# Seen, Apache Kafka 4.4.0: it finds no token, although the caller has one. The tool sends an empty list of owners in place of null, and the broker
# answers an empty list with no tokens:
#     with --owner-principal User:alice: Total number of tokens : 1
#     without: Total number of tokens : 0
# Needs Java 17, Maven and Python 3.
set -euo pipefail
work=$(mktemp -d)
broker=
trap '[ -z "$broker" ] || { kill -9 "$broker"; wait "$broker" 2>/dev/null || true; }; rm -rf "$work"' EXIT
cd "$work"
artifact() { echo "<dependency><groupId>org.apache.kafka</groupId><artifactId>$1</artifactId><version>4.4.0</version></dependency>"; }
echo "<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version>
<dependencies>$(artifact kafka_2.13)$(artifact kafka-tools)</dependencies></project>" > pom.xml
mvn -q -B dependency:copy-dependencies -DoutputDirectory=libs

free_port() { python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'; }
address=127.0.0.1:$(free_port)
controller=127.0.0.1:$(free_port)
jaas='org.apache.kafka.common.security.plain.PlainLoginModule required username=alice password=secret user_alice=secret;'
cat > server.properties <<P
process.roles=broker,controller
node.id=1
log.dirs=$work/data
listeners=LOGIN://$address,CONTROLLER://$controller
listener.security.protocol.map=LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
controller.listener.names=CONTROLLER
controller.quorum.voters=1@$controller
inter.broker.listener.name=LOGIN
sasl.enabled.mechanisms=PLAIN
sasl.mechanism.inter.broker.protocol=PLAIN
listener.name.login.plain.sasl.jaas.config=$jaas
delegation.token.secret.key=key
P
printf '%s\n' security.protocol=SASL_PLAINTEXT sasl.mechanism=PLAIN "sasl.jaas.config=$jaas" default.api.timeout.ms=300000 > alice.properties

java=(java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx512m -cp 'libs/*')
"${java[@]}" kafka.tools.StorageTool format -t Zm9vYmFyYmF6cXV4MDEyMw -c server.properties > format.log
"${java[@]}" kafka.Kafka server.properties > broker.log 2>&1 &
broker=$!
tokens() { "${java[@]}" org.apache.kafka.tools.DelegationTokenCommand --bootstrap-server "$address" --command-config alice.properties "$@"; }
tokens --create --max-life-time-period -1 > created.log
sleep 2
with=$(tokens --describe --owner-principal User:alice | grep Total)
without=$(tokens --describe | grep Total)
echo "with --owner-principal User:alice: $with"
echo "without: $without"
[ "$with" = 'Total number of tokens : 1' ] && [ "$without" = 'Total number of tokens : 0' ]
