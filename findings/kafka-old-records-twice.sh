#!/usr/bin/env bash
# An idempotent producer repeats a batch after its broker has crashed, as it does when the response was lost. One batch has the current time,
# the other an event time of two days ago. The broker has its default configuration.
#
# Expected: both are recognised, because the producer wrote seconds ago and producer.id.expiration.ms is one day.
# Seen, Apache Kafka 4.4.0: the old batch is written twice. The broker takes the timestamp of the last record for the last activity of its
# producer, and drops such producers when it loads a log:
#     0 days old: offset 0, then 0
#     2 days old: offset 0, then 1
# Apache's own StreamsSmokeTest writes such records, so it can fail when its broker is killed. Needs Java 17, Maven and Python 3.
set -euo pipefail
work=$(mktemp -d)
broker=
stop() { kill -9 "$broker" 2>/dev/null || true; wait "$broker" 2>/dev/null || true; }
trap '[ -z "$broker" ] || stop; rm -rf "$work"' EXIT
cd "$work"
echo "<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version><dependencies>
<dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>4.4.0</version></dependency>
</dependencies></project>" > pom.xml
mvn -q -B dependency:copy-dependencies -DoutputDirectory=libs

free_port() { python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'; }
port=$(free_port)
controller=127.0.0.1:$(free_port)
cat > server.properties <<P
node.id=1
process.roles=broker,controller
listeners=PLAINTEXT://127.0.0.1:$port,CONTROLLER://$controller
log.dirs=$work/data
controller.listener.names=CONTROLLER
controller.quorum.voters=1@$controller
P
java -cp 'libs/*' kafka.tools.StorageTool format -t Zm9vYmFyYmF6cXV4MDEyMw -c server.properties > format.log 2>&1

# Sends a batch of one record to each topic, and prints the offsets. A second run sends the same bytes.
cat > send.py <<'Y'
import os, socket, sys, time
from struct import pack, unpack_from

def text(value): return pack('>h', len(value)) + value.encode()

def call(key, version, body):
    with socket.create_connection(('127.0.0.1', int(sys.argv[1])), 60) as connection:
        request = pack('>hhi', key, version, 1) + text('c') + body
        connection.sendall(pack('>i', len(request)) + request)
        stream = connection.makefile('rb')
        return stream.read(int.from_bytes(stream.read(4), 'big'))[4:]

def until_success(key, version, body, error_at):
    for _ in range(900):
        try:
            response = call(key, version, body)
            if response[error_at:error_at + 2] == b'\0\0': return unpack_from('>q', response, error_at + 2)[0]
        except OSError: pass
        time.sleep(0.2)
    sys.exit('timed out')

def crc32c(data):
    crc = 0xffffffff
    for byte in data:
        crc ^= byte
        for _ in range(8): crc = crc >> 1 ^ 0x82f63b78 * (crc & 1)
    return crc ^ 0xffffffff

for days in 0, 2:
    topic = f'days-{days}'
    if not os.path.exists(topic):
        producer_id = until_success(22, 0, pack('>hi', -1, 60_000), 4)  # InitProducerId
        call(3, 1, pack('>i', 1) + text(topic))  # Metadata creates the topic.
        at = int((time.time() - days * 86_400) * 1000)
        rest = pack('>hiqqqhii', 0, 0, at, at, producer_id, 0, 0, 1) + bytes([14, 0, 0, 0, 1, 2, ord('v'), 0])
        with open(topic, 'wb') as file: file.write(pack('>qiibI', 0, len(rest) + 9, -1, 2, crc32c(rest)) + rest)
    with open(topic, 'rb') as file: batch = file.read()
    produce = pack('>hhii', -1, -1, 30_000, 1) + text(topic) + pack('>iii', 1, 0, len(batch)) + batch
    print(until_success(0, 7, produce, 14 + len(topic)))
Y
for run in first second; do
  java -Xmx384m -cp 'libs/*' kafka.Kafka server.properties >> kafka.log 2>&1 & broker=$!
  python3 send.py "$port" > "$run"
  stop
done
broker=
printf '0\n2\n' | paste - first second | awk '{ print $1 " days old: offset " $2 ", then " $3 }' | tee seen
diff - seen <<'X'
0 days old: offset 0, then 0
2 days old: offset 0, then 1
X
