package samsa;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.provider.ConfigProvider;

/** Stands in for a config provider of the Samsa worker, whose rules for files then apply. */
public final class Variables implements ConfigProvider {
    private String name;

    @Override
    public void configure(Map<String, ?> settings) {
        name = String.valueOf(settings.get("name"));
    }

    @Override
    public ConfigData get(String path) {
        return new ConfigData(Map.of());
    }

    @Override
    public ConfigData get(String path, Set<String> keys) {
        Map<String, String> values = new HashMap<>();
        for (String key : keys) {
            String text = "${" + name + ":" + (path.isEmpty() ? "" : path + ":") + key + "}";
            values.put(key, Host.call("variable", Map.of("text", text)).asText());
        }
        return new ConfigData(values);
    }

    @Override
    public void close() {}
}
