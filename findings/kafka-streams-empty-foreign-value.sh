#!/usr/bin/env bash
# Kafka Streams joins two tables. The right row exists, and its value is the empty string. A Protobuf message with only default values has zero bytes too.
#
# Expected: the join on a foreign key finds the row, as the join on the primary key does.
# Seen, Apache Kafka 4.4.0: the foreign-key join emits a tombstone. Its internal response message cannot distinguish zero bytes from null:
#     by-primary-key: [found]
#     by-foreign-key: [null]
# Needs Java 17 and Maven.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
echo '<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version><dependencies>
<dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams-test-utils</artifactId><version>4.4.0</version></dependency>
</dependencies></project>' > pom.xml
mvn -q -B dependency:copy-dependencies -DoutputDirectory=libs
cat > Join.java <<'J'
import java.util.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;

public class Join {
  public static void main(String[] args) {
    var config = new Properties();
    config.putAll(Map.of("state.dir", "state", "default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class));
    var builder = new StreamsBuilder();
    KTable<String, String> left = builder.table("left"), right = builder.table("right");
    left.join(right, (l, r) -> "found").toStream().to("by-primary-key");
    left.join(right, (String l) -> l, (l, r) -> "found").toStream().to("by-foreign-key");
    try (var driver = new TopologyTestDriver(builder.build(), config)) {
      var text = new StringSerializer();
      driver.createInputTopic("right", text, text).pipeInput("k", "");
      driver.createInputTopic("left", text, text).pipeInput("k", "k");
      for (var topic : List.of("by-primary-key", "by-foreign-key"))
        System.out.println(topic + ": " + driver.createOutputTopic(topic, new StringDeserializer(), new StringDeserializer()).readValuesToList());
    }
  }
}
J
java -XX:TieredStopAtLevel=1 -cp 'libs/*' Join.java | tee seen
grep -qxF 'by-primary-key: [found]' seen && grep -qxF 'by-foreign-key: [null]' seen
