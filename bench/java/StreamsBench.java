import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.processor.StateRestoreListener;

/** Java's side of bench/src/streams.ts; bench/src/streams/application.ts is the same program. */
public class StreamsBench {
    static final CountDownLatch done = new CountDownLatch(1);
    static long total;
    static long seen;
    static int marks;

    /** Prints records, seconds and CPU seconds at the start, the middle and the end. */
    static void advance(long records) {
        seen += records;
        if (seen * 2 < total * marks) return;
        long cpuMs = ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis();
        System.out.println("mark " + seen + " " + System.nanoTime() / 1e9 + " " + cpuMs / 1e3);
        if (++marks == 3) done.countDown();
    }

    static KStream<String, String> counted(StreamsBuilder builder, String topic) {
        return builder.<String, String>stream(topic).peek((key, value) -> advance(1));
    }

    public static void main(String[] args) throws Exception {
        String row = args[0], id = args[2], out = id + "-out";
        total = Long.parseLong(args[4]);
        StreamsBuilder builder = new StreamsBuilder();
        switch (row) {
            case "map" -> counted(builder, "restore-s-changelog").mapValues(value -> value.toUpperCase(Locale.ROOT)).to(out);
            case "count" -> counted(builder, "events").groupByKey().count().toStream().to(out);
            case "window" -> counted(builder, "events").groupByKey(Grouped.with(Serdes.String(), Serdes.String()))
                .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMinutes(1), Duration.ofSeconds(10))).count().toStream().to(out);
            case "regroup" -> counted(builder, "events").selectKey((key, value) -> key.substring(1)).repartition()
                .peek((key, value) -> advance(1)).groupByKey(Grouped.with(Serdes.String(), Serdes.String()))
                .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMinutes(1), Duration.ofMinutes(5))).count().toStream().to(out);
            case "table-join" -> counted(builder, "events").join(builder.<String, String>table("users"), (a, b) -> a + b).to(out);
            case "stream-join" -> counted(builder, "left")
                .join(counted(builder, "right"), (a, b) -> a + b, JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofSeconds(10))).to(out);
            case "restore" -> builder.table("empty", Materialized.as("s"));
            default -> throw new IllegalArgumentException(row);
        }
        Properties config = new Properties();
        config.put("bootstrap.servers", args[1]);
        config.put("application.id", id);
        config.put("state.dir", args[3]);
        config.put("default.key.serde", Serdes.StringSerde.class);
        config.put("default.value.serde", Serdes.StringSerde.class);
        config.put("producer.batch.size", 65536);
        KafkaStreams streams = new KafkaStreams(builder.build(), config);
        if (row.equals("restore")) streams.setGlobalStateRestoreListener(new StateRestoreListener() {
            public void onRestoreStart(TopicPartition partition, String store, long from, long to) { advance(0); }
            public void onBatchRestored(TopicPartition partition, String store, long offset, long records) { advance(records); }
            public void onRestoreEnd(TopicPartition partition, String store, long records) {}
        });
        streams.setUncaughtExceptionHandler(error -> {
            error.printStackTrace();
            Runtime.getRuntime().halt(1);
            return null;
        });
        streams.start();
        done.await();
        System.out.println(Files.readString(Path.of("/proc/self/status")));
        streams.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
    }
}
