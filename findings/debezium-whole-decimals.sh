#!/usr/bin/env bash
# Debezium's JDBC sink and a decimal with the scale 0. Needs Java 17, Maven, and the server programs of PostgreSQL 15 or later.
#
# Expected: the whole number 1234 with the schema `Decimal.schema(0)` is stored as 1234. JDBC sources give that schema to NUMERIC(n).
# Seen, io.debezium:debezium-connector-jdbc 3.5.0.Final: the sink creates the column with the scale -1, so PostgreSQL rounds each value
# to tens. There is no error.
#     numeric(38,-1)|1230
set -euo pipefail
work=$(mktemp -d)
trap 'server pg_ctl stop -m immediate || true; rm -rf "$work"' EXIT
cd "$work"
cat > pom.xml <<'X'
<project>
  <modelVersion>4.0.0</modelVersion><groupId>finding</groupId><artifactId>finding</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>io.debezium</groupId><artifactId>debezium-connector-jdbc</artifactId><version>3.5.0.Final</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-runtime</artifactId><version>4.1.1</version></dependency>
  </dependencies>
</project>
X
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib

programs=$(dirname "$(command -v initdb || ls /usr/lib/postgresql/*/bin/initdb | tail -1)")
account=()
if [ "$(id -u)" = 0 ]; then chown 65534 . && account=(setpriv --reuid=65534 --regid=65534 --clear-groups); fi
server() { "${account[@]}" "$programs/$1" -D data "${@:2}" > /dev/null; }
port=$((20000 + RANDOM % 10000))
server initdb -U postgres --auth=trust --no-sync
server pg_ctl start -l server.log -o "-h 127.0.0.1 -p $port -k $work"

cat > Finding.java <<'J'
import io.debezium.connector.jdbc.JdbcSinkConnectorTask;
import java.math.BigDecimal;
import java.util.*;
import org.apache.kafka.connect.data.*;
import org.apache.kafka.connect.sink.SinkRecord;

public class Finding {
    public static void main(String[] args) {
        var task = new JdbcSinkConnectorTask();
        task.start(new HashMap<>(Map.of("name", "finding", "connection.url", args[0], "connection.username", "postgres",
            "connection.password", "unused", "schema.evolution", "basic")));
        Schema schema = SchemaBuilder.struct().field("amount", Decimal.schema(0)).build();
        task.put(List.of(new SinkRecord("payments", 0, null, null, schema, new Struct(schema).put("amount", new BigDecimal("1234")), 0)));
        task.stop();
    }
}
J
java -cp 'lib/*' Finding.java "jdbc:postgresql://127.0.0.1:$port/postgres"
psql -h 127.0.0.1 -p "$port" -U postgres -Atc "SELECT format_type(atttypid, atttypmod), amount FROM payments, pg_attribute
  WHERE attrelid = 'payments'::regclass AND attname = 'amount'" | tee seen.txt
diff seen.txt - <<< 'numeric(38,-1)|1230'
