#!/usr/bin/env bash
# Java's Avro reads an array with a reader's schema whose items are larger. Needs Java 17 and Maven.
#
# Expected: an array of int can be read as an array of double (specification, "Schema Resolution"), as `SchemaCompatibility` confirms.
# Seen, org.apache.avro:avro 1.12.2: in both of its readers, the check that the items fit the remaining bytes uses the size of the reader's
# items, and refuses the valid data.
#     COMPATIBLE
#     fast reader: Collection claims 3 elements with at least 8 bytes each, but only 4 bytes are available
#     classic reader: Collection claims 3 elements with at least 8 bytes each, but only 4 bytes are available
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
import org.apache.avro.*;
import org.apache.avro.generic.*;
import org.apache.avro.io.DecoderFactory;

public class Finding {
  public static void main(String[] args) {
    Schema ints = SchemaBuilder.array().items().intType(), doubles = SchemaBuilder.array().items().doubleType();
    System.out.println(SchemaCompatibility.checkReaderWriterCompatibility(doubles, ints).getType());
    byte[] oneTwoThree = {6, 2, 4, 6, 0};
    for (boolean fast : new boolean[] {true, false}) {
      System.out.print(fast ? "fast reader: " : "classic reader: ");
      var reader = new GenericDatumReader<>(ints, doubles, new GenericData().setFastReaderEnabled(fast));
      try {
        System.out.println(reader.read(null, DecoderFactory.get().binaryDecoder(oneTwoThree, null)));
      } catch (java.io.IOException error) {
        System.out.println(error.getMessage());
      }
    }
  }
}
J
java -cp 'lib/*' Finding.java 2> /dev/null | tee seen.txt
diff seen.txt - <<'T'
COMPATIBLE
fast reader: Collection claims 3 elements with at least 8 bytes each, but only 4 bytes are available
classic reader: Collection claims 3 elements with at least 8 bytes each, but only 4 bytes are available
T
