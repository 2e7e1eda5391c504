package samples;

import java.util.*;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.*;

/**
 * Writes a number of `changes` to `topic`. Without that key it writes each edge case twice to a
 * topic of its own, with its description as the key.
 */
public final class Source extends SourceConnector {
    private Map<String, String> settings;

    public String version() { return "1"; }
    public void start(Map<String, String> given) { settings = given; }
    public Class<Task> taskClass() { return Task.class; }
    public List<Map<String, String>> taskConfigs(int count) { return List.of(settings); }
    public void stop() {}

    public ConfigDef config() {
        return new ConfigDef()
            .define("topic", ConfigDef.Type.STRING, ConfigDef.Importance.HIGH, "")
            .define("changes", ConfigDef.Type.LONG, null, ConfigDef.Importance.HIGH, "");
    }

    public static final class Task extends SourceTask {
        private final List<SourceRecord> edges = new ArrayList<>();
        private String topic;
        private long changes;
        private long written;

        public String version() { return "1"; }
        public void stop() {}

        public void start(Map<String, String> settings) {
            topic = settings.get("topic");
            changes = Long.parseLong(settings.getOrDefault("changes", "0"));
            if (changes > 0) return;
            for (var edge : Samples.edges()) {
                var record = new SourceRecord(null, null, topic + "-" + edges.size() / 2,
                    Schema.STRING_SCHEMA, Samples.describe(edge.value()), edge.schema(),
                    edge.value());
                edges.addAll(List.of(record, record));
            }
        }

        public List<SourceRecord> poll() throws InterruptedException {
            List<SourceRecord> records = new ArrayList<>(edges);
            edges.clear();
            while (written < changes && records.size() < 1000) {
                var change = Samples.change(written++);
                records.add(new SourceRecord(null, null, topic, change.schema(), change.value()));
            }
            if (records.isEmpty()) Thread.sleep(100);
            return records;
        }
    }
}
