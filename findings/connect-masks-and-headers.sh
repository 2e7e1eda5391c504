#!/usr/bin/env bash
# Apache Kafka Connect's own plugins on ordinary values. Needs Java 17 and Maven.
#
# Expected: (1) MaskField gives a decimal a valid empty value, which JsonConverter can write. (2) A header whose text is no array stays
# that text, with or without a blank in front.
# Seen, org.apache.kafka:connect-transforms, connect-json and connect-api 4.4.0: (1) the zero has another scale than its schema, so the
# converter refuses each record. (2) SimpleHeaderConverter keeps only the blank.
#     masked: DataException
#     headers: <[urgent] call> < >
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cat > pom.xml <<'X'
<project>
  <modelVersion>4.0.0</modelVersion><groupId>finding</groupId><artifactId>finding</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-transforms</artifactId><version>4.4.0</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-json</artifactId><version>4.4.0</version></dependency>
  </dependencies>
</project>
X
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib

cat > Finding.java <<'J'
import java.math.BigDecimal;
import java.util.Map;
import org.apache.kafka.connect.data.*;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.SimpleHeaderConverter;
import org.apache.kafka.connect.transforms.MaskField;

public class Finding {
    static Object header(String text) {
        return new SimpleHeaderConverter().toConnectHeader("t", "h", text.getBytes()).value();
    }

    public static void main(String[] args) {
        Schema schema = SchemaBuilder.struct().field("salary", Decimal.schema(2)).build();
        var record = new SourceRecord(null, null, "t", schema, new Struct(schema).put("salary", new BigDecimal("12.50")));
        var mask = new MaskField.Value<SourceRecord>();
        mask.configure(Map.of("fields", "salary"));
        var json = new JsonConverter();
        json.configure(Map.of(), false);
        json.fromConnectData("t", schema, record.value());
        Object masked = mask.apply(record).value();
        try {
            System.out.println("masked: " + new String(json.fromConnectData("t", schema, masked)));
        } catch (DataException error) {
            System.out.println("masked: DataException");
        }
        System.out.println("headers: <" + header("[urgent] call") + "> <" + header(" [urgent] call") + ">");
    }
}
J
java -cp 'lib/*' Finding.java | tee seen.txt
diff seen.txt - <<'T'
masked: DataException
headers: <[urgent] call> < >
T
