#!/usr/bin/env bash
# A topic has two segments, with the offsets 0 and 1. DeleteRecords moves its start to 1, which is the beginning of the second segment.
# Then ListOffsets asks for the first record at or after the time 0.
#
# Expected: offset 1, the first record that is left.
# Seen, Apache Kafka 4.4.0: -1, which means that there is no such record. The broker searches only the first segment that has a late enough
# timestamp, also if all its records are deleted. That lasts until the next check of the retention removes the segment:
#     before: offset 0
#     after DeleteRecords: offset -1
#     asking for the time of the second record: offset 1
# Needs Java 17, Maven and Python 3.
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
log.roll.ms=1000
log.initial.task.delay.ms=600000
controller.listener.names=CONTROLLER
controller.quorum.voters=1@$controller
P
java -cp 'libs/*' kafka.tools.StorageTool format -t Zm9vYmFyYmF6cXV4MDEyMw -c server.properties > format.log 2>&1

cat > ask.py <<'Y'
import socket, sys, time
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
            if response[error_at:error_at + 2] == b'\0\0': return response
        except OSError: pass
        time.sleep(0.2)
    sys.exit('timed out')

def crc32c(data):
    crc = 0xffffffff
    for byte in data:
        crc ^= byte
        for _ in range(8): crc = crc >> 1 ^ 0x82f63b78 * (crc & 1)
    return crc ^ 0xffffffff

partition = pack('>i', 1) + text('t') + pack('>ii', 1, 0)
def offset_at(time_ms): return unpack_from('>q', until_success(2, 1, pack('>i', -1) + partition + pack('>q', time_ms), 15), 25)[0]

until_success(18, 0, b'', 0)  # ApiVersions
call(3, 1, pack('>i', 1) + text('t'))  # Metadata creates the topic.
now = int(time.time() * 1000)
for at in now - 60_000, now:  # The second is late enough for a new segment.
    rest = pack('>hiqqqhii', 0, 0, at, at, -1, -1, -1, 1) + bytes([14, 0, 0, 0, 1, 2, ord('v'), 0])
    batch = pack('>qiibI', 0, len(rest) + 9, -1, 2, crc32c(rest)) + rest
    until_success(0, 7, pack('>hhi', -1, -1, 30_000) + partition + pack('>i', len(batch)) + batch, 15)
print('before: offset', offset_at(0))
until_success(21, 0, partition + pack('>qi', 1, 30_000), 27)  # DeleteRecords
print('after DeleteRecords: offset', offset_at(0))
print('asking for the time of the second record: offset', offset_at(now))
Y
java -Xmx384m -cp 'libs/*' kafka.Kafka server.properties > kafka.log 2>&1 & broker=$!
python3 ask.py "$port" | tee seen
diff - seen <<'X'
before: offset 0
after DeleteRecords: offset -1
asking for the time of the second record: offset 1
X
