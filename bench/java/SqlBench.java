import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.*;

/** Java's side of bench/src/streaming-sql.ts: its queries, written by hand, with Jackson. */
public class SqlBench {
    public static class Event { public long id; public String page, device, country, referrer; public double amount; public int duration; }
    public static class User { public String name, region; public int level; }
    public record Count(long events) {}
    public record Joined(long id, String page, double amount, String name, String region) {}

    static final ObjectMapper mapper = new ObjectMapper();

    static <T> Serde<T> json(Class<T> type) {
        ObjectReader reader = mapper.readerFor(type);
        ObjectWriter writer = mapper.writerFor(type);
        return Serdes.serdeFrom((topic, value) -> {
            try { return value == null ? null : writer.writeValueAsBytes(value); } catch (IOException error) { throw new UncheckedIOException(error); }
        }, (topic, bytes) -> {
            try { return bytes == null ? null : reader.readValue(bytes); } catch (IOException error) { throw new UncheckedIOException(error); }
        });
    }

    /** The row, the topic of the events, that of the results, and then settings as KEY=VALUE. */
    public static void main(String[] args) {
        String out = args[2];
        Serde<String> text = Serdes.String();
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, Event> events = builder.stream(args[1], Consumed.with(text, json(Event.class)));
        switch (args[0]) {
            case "filter" -> events.filter((key, event) -> event.amount >= 25 && !event.device.equals("tablet"))
                .to(out, Produced.with(text, json(Event.class)));
            case "window" -> events.groupByKey().windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMinutes(1), Duration.ofSeconds(10)))
                .count().toStream().mapValues(count -> new Count(count))
                .to(out, Produced.with(WindowedSerdes.timeWindowedSerdeFrom(String.class, 60_000), json(Count.class)));
            case "table-join" -> events
                .join(builder.table("users", Consumed.with(text, json(User.class))),
                    (event, user) -> new Joined(event.id, event.page, event.amount, user.name, user.region))
                .to(out, Produced.with(text, json(Joined.class)));
            default -> throw new IllegalArgumentException(args[0]);
        }
        Properties config = new Properties();
        for (int at = 3; at < args.length; at++) config.put(args[at].split("=")[0], args[at].split("=")[1]);
        KafkaStreams streams = new KafkaStreams(builder.build(), config);
        streams.setUncaughtExceptionHandler(error -> {
            error.printStackTrace();
            Runtime.getRuntime().halt(1);
            return null;
        });
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
        streams.start();
    }
}
