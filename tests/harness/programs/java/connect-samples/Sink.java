package samples;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.sink.*;

/** Adds a byte to `counter` for each record. It fails if a key does not describe its value. */
public final class Sink extends SinkConnector {
    private Map<String, String> settings;

    public String version() { return "1"; }
    public void start(Map<String, String> given) { settings = given; }
    public Class<Task> taskClass() { return Task.class; }
    public List<Map<String, String>> taskConfigs(int count) { return List.of(settings); }
    public void stop() {}

    public ConfigDef config() {
        return new ConfigDef()
            .define("counter", ConfigDef.Type.STRING, ConfigDef.Importance.HIGH, "");
    }

    public static final class Task extends SinkTask {
        private Path counter;

        public String version() { return "1"; }
        public void start(Map<String, String> given) { counter = Path.of(given.get("counter")); }
        public void stop() {}

        public void put(Collection<SinkRecord> records) {
            for (SinkRecord record : records)
                if (record.key() != null && !record.key().equals(Samples.describe(record.value())))
                    throw new IllegalStateException(
                        record.key() + " has become " + Samples.describe(record.value()));
            try {
                Files.write(counter, new byte[records.size()], StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
            } catch (IOException error) {
                throw new UncheckedIOException(error);
            }
        }
    }
}
