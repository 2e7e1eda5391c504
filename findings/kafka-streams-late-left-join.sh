#!/usr/bin/env bash
# A left join of two streams in Kafka Streams, with a window of 10 minutes and no grace. One left record arrives each minute, and none has a partner.
#
# Expected: each result is emitted by the first record after its window has closed, 11 minutes after it arrived.
# Seen, Apache Kafka 4.4.0: the results come in bursts, up to twice the window late. A scan for closed windows remembers the time of the last
# record that it has looked at instead of the first that still waits, and the next scan starts only when that record's window has closed:
#     minutes until the result: [11, 20, 19, 18, 17, 16, 15, 14, 13, 12, 11]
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
    KStream<String, String> left = builder.stream("left"), right = builder.stream("right");
    left.leftJoin(right, (l, r) -> l, JoinWindows.ofTimeDifferenceWithNoGrace(java.time.Duration.ofMinutes(10))).to("out");
    try (var driver = new TopologyTestDriver(builder.build(), config)) {
      var text = new StringSerializer();
      var out = driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer());
      var delays = new ArrayList<Integer>();
      for (int minute = 0; minute <= 21; minute++) {
        driver.createInputTopic("left", text, text).pipeInput("k" + minute, "" + minute, minute * 60_000L);
        for (var arrived : out.readValuesToList()) delays.add(minute - Integer.parseInt(arrived));
      }
      System.out.println("minutes until the result: " + delays);
    }
  }
}
J
java -XX:TieredStopAtLevel=1 -cp 'libs/*' Join.java | tee seen
grep -qF '[11, 20, 19, 18, 17, 16, 15, 14, 13, 12, 11]' seen
