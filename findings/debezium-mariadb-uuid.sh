#!/usr/bin/env bash
# Debezium captures a UUID column of MariaDB. Needs Java 17, Maven, Python and MariaDB 10.11.
#
# Expected: the same UUID has the same value in a snapshot and in the stream.
# Seen, io.debezium:debezium-connector-mariadb 3.7.1.Final: a streamed UUID that ends with a zero byte, as one random UUID in 256 does,
# gets that byte at its start.
#     r key=Struct{id=1} after=Struct{id=1,u=123e4567-e89b-12d3-a456-426614174000}
#     c key=Struct{id=2} after=Struct{id=2,u=00123e45-67e8-9b12-d3a4-564266141740}
set -euo pipefail
work=$(mktemp -d)
trap 'kill $(jobs -p) 2> /dev/null || true; wait; rm -rf "$work"' EXIT
cd "$work"
cat > pom.xml <<'X'
<project>
  <modelVersion>4.0.0</modelVersion><groupId>finding</groupId><artifactId>finding</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>io.debezium</groupId><artifactId>debezium-embedded</artifactId><version>3.7.1.Final</version></dependency>
    <dependency><groupId>io.debezium</groupId><artifactId>debezium-connector-mariadb</artifactId><version>3.7.1.Final</version></dependency>
  </dependencies>
</project>
X
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib

port=$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
server=(--no-defaults --datadir="$work/data" --user="$(id -un)")
mariadb-install-db "${server[@]}" --auth-root-authentication-method=normal > /dev/null
/usr/sbin/mariadbd "${server[@]}" --socket="$work/socket" --bind-address=127.0.0.1 --port="$port" --log-bin --binlog-format=ROW 2> /dev/null &
sql() { mariadb --no-defaults -S "$work/socket" -u root test -e "$1"; }
for _ in $(seq 300); do sql "DO 0" 2> /dev/null && break; sleep 0.5; done
sql "CREATE TABLE t (id int PRIMARY KEY, u uuid); INSERT INTO t VALUES (1, '123e4567-e89b-12d3-a456-426614174000')"

cat > engine.properties <<P
name=finding
topic.prefix=finding
offset.storage=org.apache.kafka.connect.storage.FileOffsetBackingStore
offset.storage.file.filename=offsets
database.hostname=127.0.0.1
database.port=$port
connector.class=io.debezium.connector.mariadb.MariaDbConnector
database.user=root
database.password=
database.server.id=2
include.schema.changes=false
schema.history.internal=io.debezium.relational.history.MemorySchemaHistory
P
cat > Finding.java <<'J'
import io.debezium.embedded.Connect;
import io.debezium.engine.DebeziumEngine;
import org.apache.kafka.connect.data.Struct;

public class Finding {
  public static void main(String[] args) throws Exception {
    var properties = new java.util.Properties();
    properties.load(new java.io.FileReader("engine.properties"));
    DebeziumEngine.create(Connect.class).using(properties).notifying(event -> {
      if (event.value().value() instanceof Struct value)
        System.out.println(value.get("op") + " key=" + event.value().key() + " after=" + value.get("after"));
    }).build().run();
  }
}
J
: > seen.txt
java -XX:TieredStopAtLevel=1 -cp 'lib/*' Finding.java >> seen.txt 2> /dev/null &
await() { for _ in $(seq 600); do grep -q "$1" seen.txt && return; sleep 0.5; done; return 1; }
await '^r '
sql 'INSERT INTO t SELECT 2, u FROM t'
await '^c '
cat seen.txt
diff seen.txt - <<'T'
r key=Struct{id=1} after=Struct{id=1,u=123e4567-e89b-12d3-a456-426614174000}
c key=Struct{id=2} after=Struct{id=2,u=00123e45-67e8-9b12-d3a4-564266141740}
T
