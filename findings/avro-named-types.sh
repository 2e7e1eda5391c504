#!/usr/bin/env bash
# Java's Avro and named types. Needs Java 17 and Maven.
#
# Expected: (1) `SchemaCompatibility` locates a problem at the field that changed, /fields/1/type/name. (2) The default of a union may
# match any branch (specification 1.12), in any order of the branches.
# Seen, org.apache.avro:avro 1.12.2: (1) if an earlier union has both types, the location is that of the root record's name, which did not
# change. (2) The parser refuses the default {} of a map that comes after a recursive branch.
#     location: /name
#     default: map first accepted, map last refused
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cat > pom.xml <<'X'
<project>
  <modelVersion>4.0.0</modelVersion><groupId>finding</groupId><artifactId>finding</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.avro</groupId><artifactId>avro</artifactId><version>1.12.2</version></dependency>
  </dependencies>
</project>
X
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib

cat > Finding.java <<'J'
import static org.apache.avro.SchemaCompatibility.checkReaderWriterCompatibility;

import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;

public class Finding {
    static Schema parse(String text) {
        return new Schema.Parser().parse(text.replace('\'', '"'));
    }

    static Schema record(String fields) {
        return parse("{'type':'record','name':'R','fields':[" + fields + "]}");
    }

    static String withDefault(String branches) {
        try {
            record("{'name':'id','type':'int'},{'name':'a','type':[" + branches + "],'default':{}}");
            return "accepted";
        } catch (AvroRuntimeException error) {
            return "refused";
        }
    }

    public static void main(String[] args) {
        String union = "{'name':'a','type':[{'type':'fixed','name':'A','size':1},{'type':'fixed','name':'B','size':1}]}";
        var changed = checkReaderWriterCompatibility(record(union + ",{'name':'b','type':'A'}"), record(union + ",{'name':'b','type':'B'}"));
        System.out.println("location: " + changed.getResult().getIncompatibilities().get(0).getLocation());

        String map = "{'type':'map','values':'int'}";
        System.out.println("default: map first " + withDefault(map + ",'R'") + ", map last " + withDefault("'R'," + map));
    }
}
J
java -cp 'lib/*' Finding.java | tee seen.txt
diff seen.txt - <<'T'
location: /name
default: map first accepted, map last refused
T
