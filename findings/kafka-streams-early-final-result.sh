#!/usr/bin/env bash
# Kafka Streams' suppress(untilWindowCloses), and a record in the last millisecond in which its window is open.
#
# Expected: each window has one final result, and no record counts in two sessions.
# Seen, Kafka Streams 4.4.0: that holds for tumbling windows. Sliding windows and sessions include their end, but are emitted as soon as
# the stream time equals it. The aggregation still takes the record, so a second final result follows. All input is in order.
#     tumbling: [100-110=2]
#     sliding: [90-100=1, 90-100=2]
#     session: [100-100=1, 100-110=2]
# Needs Java 17 and Maven.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
echo "<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version><dependencies><dependency>
<groupId>org.apache.kafka</groupId><artifactId>kafka-streams-test-utils</artifactId><version>4.4.0</version></dependency></dependencies></project>" > pom.xml
mvn -q -B dependency:copy-dependencies -DoutputDirectory=libs

cat > Final.java <<'J'
import java.time.Duration;
import java.util.*;
import java.util.function.Function;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;

public class Final {
    public static void main(String[] args) {
        Duration size = Duration.ofMillis(10);
        run("tumbling", 109, all -> all.windowedBy(TimeWindows.ofSizeWithNoGrace(size)).count());
        run("sliding", 100, all -> all.windowedBy(SlidingWindows.ofTimeDifferenceWithNoGrace(size)).count());
        run("session", 110, all -> all.windowedBy(SessionWindows.ofInactivityGapWithNoGrace(size)).count());
    }

    static void run(String name, long lastMs, Function<KGroupedStream<String, String>, KTable<Windowed<String>, Long>> count) {
        Properties config = new Properties();
        config.put("state.dir", "state");
        StreamsBuilder builder = new StreamsBuilder();
        List<String> results = new ArrayList<>();
        count.apply(builder.stream("in", Consumed.with(Serdes.String(), Serdes.String())).groupByKey())
            .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
            .toStream()
            .filter((key, total) -> key.key().equals("a"))
            .foreach((key, total) -> results.add(key.window().start() + "-" + key.window().end() + "=" + total));
        try (TopologyTestDriver driver = new TopologyTestDriver(builder.build(), config)) {
            TestInputTopic<String, String> input = driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
            input.pipeInput("a", "", 100L);
            input.pipeInput("other", "", lastMs);
            input.pipeInput("a", "", lastMs);
            input.pipeInput("other", "", 1000L);
        }
        System.out.println(name + ": " + results);
    }
}
J
java -cp 'libs/*' Final.java | tee seen.txt
diff seen.txt - <<'T'
tumbling: [100-110=2]
sliding: [90-100=1, 90-100=2]
session: [100-100=1, 100-110=2]
T
