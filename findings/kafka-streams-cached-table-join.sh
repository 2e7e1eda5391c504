#!/usr/bin/env bash
# Kafka Streams' inner join of two tables, and a key that is deleted in both between two commits.
#
# Expected: the result table ends up as the join of the two tables, with or without the record cache.
# Seen, Kafka Streams 4.4.0: with the cache, which is the default, each deletion is joined when it leaves its cache. By then the other
# table has no row either, so neither gives a result, and the joined row stays.
#     without the cache: {key=null}
#     with the cache: {key=row and row}
# Needs Java 17 and Maven.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
echo "<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version><dependencies><dependency>
<groupId>org.apache.kafka</groupId><artifactId>kafka-streams-test-utils</artifactId><version>4.4.0</version></dependency></dependencies></project>" > pom.xml
mvn -q -B dependency:copy-dependencies -DoutputDirectory=libs

cat > Cached.java <<'J'
import java.util.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;

public class Cached {
    public static void main(String[] args) {
        run("without the cache", 0);
        run("with the cache", 10_485_760);
    }

    static void run(String name, int cacheBytes) {
        Properties config = new Properties();
        config.putAll(Map.of("default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class,
            "statestore.cache.max.bytes", cacheBytes, "state.dir", "state"));
        StreamsBuilder builder = new StreamsBuilder();
        // The test driver commits after each input, so one input changes both tables.
        KStream<String, String> changes = builder.stream("changes");
        KTable<String, String> left = changes.toTable(Materialized.as("left"));
        KTable<String, String> right = changes.toTable(Materialized.as("right"));
        left.join(right, (one, other) -> one + " and " + other).toStream().to("out");
        try (TopologyTestDriver driver = new TopologyTestDriver(builder.build(), config)) {
            TestInputTopic<String, String> input = driver.createInputTopic("changes", new StringSerializer(), new StringSerializer());
            input.pipeInput("key", "row");
            input.pipeInput("key", (String) null);
            System.out.println(name + ": " + driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer()).readKeyValuesToMap());
        }
    }
}
J
java -cp 'libs/*' Cached.java | tee seen.txt
diff seen.txt - <<'T'
without the cache: {key=null}
with the cache: {key=row and row}
T
