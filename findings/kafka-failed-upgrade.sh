#!/usr/bin/env bash
# A new node of Apache Kafka with a static quorum, and an upgrade to a release that is older than its metadata version.
#
# Expected: the tool reports that the update failed for all features, so no feature has changed.
# Seen, Apache Kafka 4.4.0: kraft.version has gone from 0 to 1, which cannot be undone. The controller starts that upgrade while it is still
# checking the other features of the request:
#     before: kraft.version 0
#     Could not upgrade kraft.version to 1. The update failed for all features
#     after: kraft.version 1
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
cat > server.properties <<P
process.roles=broker,controller
node.id=1
log.dirs=$work/data
listeners=PLAINTEXT://$address,CONTROLLER://$controller
controller.listener.names=CONTROLLER
controller.quorum.voters=1@$controller
P
java -cp 'libs/*' kafka.tools.StorageTool format -t Zm9vYmFyYmF6cXV4MDEyMw -c server.properties > format.log 2>&1
java -Xmx512m -cp 'libs/*' kafka.Kafka server.properties > broker.log 2>&1 &
broker=$!

features() { java -cp 'libs/*' org.apache.kafka.tools.FeatureCommand --bootstrap-server "$address" "$@" 2>/dev/null; }
level() { features describe | sed -n 's/^Feature: kraft.version .*FinalizedVersionLevel: \([0-9]*\).*/kraft.version \1/p'; }
{
  echo "before: $(level)"
  (features upgrade --release-version 4.3 || true) | grep -o 'Could not upgrade kraft.version to 1. The update failed for all features'
  sleep 3
  echo "after: $(level)"
} | tee seen
diff - seen <<'X'
before: kraft.version 0
Could not upgrade kraft.version to 1. The update failed for all features
after: kraft.version 1
X
