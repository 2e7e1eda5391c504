#!/usr/bin/env bash
# Kafka Streams' inner foreign-key join, and a left row that changes twice in quick succession.
#
# Expected: the result table ends up as the join of the two tables, whatever the timing.
# Seen, Kafka Streams 4.4.0: an order changes to a product that does not exist, and changes again before the answer has come back. The first answer,
# which would delete the result, is ignored as outdated. The second change gets no answer, because it has no match. The old result stays.
#     one after the other: {order=null}
#     in quick succession: {order=tea 1 costs 3}
# Needs Java 17 and Maven.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
echo "<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version><dependencies><dependency>
<groupId>org.apache.kafka</groupId><artifactId>kafka-streams-test-utils</artifactId><version>4.4.0</version></dependency></dependencies></project>" > pom.xml
mvn -q -B dependency:copy-dependencies -DoutputDirectory=libs

cat > Stale.java <<'J'
import java.util.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;

public class Stale {
    public static void main(String[] args) {
        run("one after the other", "tea 1", "unknown 1", "unknown 2");
        run("in quick succession", "tea 1", "unknown 1,unknown 2");
    }

    static void run(String name, String... inputs) {
        Properties config = new Properties();
        config.putAll(Map.of("default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class,
            "statestore.cache.max.bytes", 0, "state.dir", "state"));
        StreamsBuilder builder = new StreamsBuilder();
        // The test driver finishes one input before it takes the next, so one input carries both changes.
        builder.<String, String>stream("orders").flatMapValues(changes -> List.of(changes.split(","))).toTable()
            .join(builder.<String, String>table("products"), order -> order.split(" ")[0], (order, price) -> order + " costs " + price)
            .toStream().to("out");
        try (TopologyTestDriver driver = new TopologyTestDriver(builder.build(), config)) {
            StringSerializer text = new StringSerializer();
            driver.createInputTopic("products", text, text).pipeInput("tea", "3");
            for (String input : inputs) driver.createInputTopic("orders", text, text).pipeInput("order", input);
            System.out.println(name + ": " + driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer()).readKeyValuesToMap());
        }
    }
}
J
java -cp 'libs/*' Stale.java | tee seen.txt
diff seen.txt - <<'T'
one after the other: {order=null}
in quick succession: {order=tea 1 costs 3}
T
