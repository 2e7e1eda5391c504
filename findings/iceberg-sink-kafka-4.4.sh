#!/usr/bin/env bash
# Iceberg's sink for Kafka Connect with the libraries of Apache Kafka 4.4. Needs Java 17 and Maven.
#
# Expected: a connector that runs in Connect 4.3 also runs in the next minor release.
# Seen, iceberg-kafka-connect 1.12.0: its task reads Kafka's version from AppInfoParser, an internal class that kafka-clients 4.4.0 has moved
# to another package. So no task starts, whatever its configuration:
#     4.3.1: started
#     4.4.0: java.lang.NoClassDefFoundError: org/apache/kafka/common/utils/AppInfoParser
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cat > pom.xml <<'P'
<project>
  <modelVersion>4.0.0</modelVersion><groupId>finding</groupId><artifactId>finding</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.iceberg</groupId><artifactId>iceberg-kafka-connect</artifactId><version>1.12.0</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-json</artifactId><version>${kafka}</version></dependency>
  </dependencies>
</project>
P
cat > Start.java <<'J'
public class Start {
    public static void main(String[] args) {
        try {
            new org.apache.iceberg.connect.IcebergSinkTask().start(java.util.Map.of(
                "iceberg.tables", "test.numbers", "iceberg.catalog.catalog-impl", "org.apache.iceberg.inmemory.InMemoryCatalog"));
            System.out.println("started");
        } catch (NoClassDefFoundError error) {
            System.out.println(error);
        }
    }
}
J
for kafka in 4.3.1 4.4.0; do
  mvn -q -B -Dkafka=$kafka dependency:copy-dependencies -DoutputDirectory=$kafka >&2
  echo "$kafka: $(java -cp "$kafka/*" Start.java 2> /dev/null)"
done | tee seen.txt
diff seen.txt - <<'T'
4.3.1: started
4.4.0: java.lang.NoClassDefFoundError: org/apache/kafka/common/utils/AppInfoParser
T
