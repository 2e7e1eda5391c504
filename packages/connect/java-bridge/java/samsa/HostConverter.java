package samsa;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.storage.Converter;

/**
 * Has Samsa's converter of the same class name do the work (Connect's converter-calls.ts). A call
 * takes far longer than a conversion, so Avro values after the first of their topic and schema are
 * converted here. One task's thread uses it.
 */
public abstract class HostConverter implements Converter {
    private static final int MAX_SCHEMAS = 1000;
    /** A zero, and the id of the schema in the registry. */
    private static final int PREFIX_BYTES = 5;

    /** Samsa keeps the schema in `slot`. `prefixes` are by topic. */
    private record Outgoing(int slot, AvroLayout layout, Map<String, byte[]> prefixes) {}

    private record Incoming(Schema schema, AvroLayout layout) {}

    private record Origin(String topic, int schemaId) {}

    private final Payloads payloads = new Payloads();
    private final Map<Schema, Outgoing> outgoing = new HashMap<>();
    /** By the number that Samsa has given to the schema. */
    private final Map<Long, Incoming> incoming = new HashMap<>();
    private final Map<Origin, Incoming> origins = new HashMap<>();
    private long id;
    private String idHeader;

    @Override
    public void configure(Map<String, ?> settings, boolean isKey) {
        Map<String, String> properties = new HashMap<>();
        settings.forEach((key, value) -> properties.put(key, String.valueOf(value)));
        properties.put("converter.type", isKey ? "key" : "value");
        idHeader = isKey ? "__key_schema_id" : "__value_schema_id";
        var converter = Map.of("className", getClass().getName(), "properties", properties);
        id = Host.call("openConverter", converter).asLong();
    }

    @Override
    public byte[] fromConnectData(String topic, Schema schema, Object value) {
        if (value == null) return null;
        Outgoing known = outgoing.get(schema);
        if (known == null) known = define(schema);
        byte[] prefix = known.prefixes.get(topic);
        byte[] bytes = prefix == null ? null : known.layout.tryWrite(prefix, schema, value);
        if (bytes != null) return bytes;
        String payload = payloads.write(schema, value);
        bytes = Payloads.bytes(Host.call(
            "write", Map.of("id", id, "topic", topic, "slot", known.slot, "payload", payload)));
        if (known.layout != null) known.prefixes.put(topic, Arrays.copyOf(bytes, PREFIX_BYTES));
        return bytes;
    }

    @Override
    public SchemaAndValue toConnectData(String topic, byte[] bytes) {
        return toConnectData(topic, new RecordHeaders(), bytes);
    }

    @Override
    public SchemaAndValue toConnectData(String topic, Headers headers, byte[] bytes) {
        if (bytes == null) return SchemaAndValue.NULL;
        // The host decides what these headers mean.
        List<Object[]> pairs = new ArrayList<>();
        for (Header header : headers)
            if (header.key().equals(idHeader) || header.key().startsWith("apicurio."))
                pairs.add(new Object[] {header.key(), header.value()});
        boolean hasPrefix = pairs.isEmpty() && bytes.length >= PREFIX_BYTES && bytes[0] == 0;
        Origin origin = hasPrefix ? new Origin(topic, ByteBuffer.wrap(bytes).getInt(1)) : null;
        Incoming known = origins.get(origin);
        Object value =
            known == null ? null : known.layout.tryRead(known.schema, bytes, PREFIX_BYTES);
        if (value != null) return new SchemaAndValue(known.schema, value);

        JsonNode read =
            Host.call("read", Map.of("id", id, "topic", topic, "bytes", bytes, "headers", pairs));
        known = describe(read.get("schema").asLong());
        if (origins.size() >= 100 * MAX_SCHEMAS) origins.clear();
        if (hasPrefix && known.layout != null) origins.put(origin, known);
        value = payloads.read(known.schema, read.get("payload").asText());
        return new SchemaAndValue(known.schema, value);
    }

    @Override
    public void close() {
        if (id != 0) Host.call("closeConverter", Map.of("id", id));
    }

    /** The lowest version, so that an installed converter of the same name is preferred. */
    @Override
    public String version() {
        return "0";
    }

    private Outgoing define(Schema schema) {
        if (outgoing.size() >= MAX_SCHEMAS) outgoing.clear();
        int slot = outgoing.size();
        JsonNode layout = Host.call(
            "defineSchema", Map.of("id", id, "slot", slot, "text", payloads.writeSchema(schema)));
        var defined = new Outgoing(slot, AvroLayout.of(layout), new HashMap<>());
        outgoing.put(schema, defined);
        return defined;
    }

    private Incoming describe(long number) {
        if (incoming.size() >= MAX_SCHEMAS) {
            incoming.clear();
            origins.clear();
        }
        return incoming.computeIfAbsent(number, unused -> {
            JsonNode last = Host.call("lastSchema", Map.of("id", id));
            Schema schema = payloads.readSchema(last.get("text").asText());
            return new Incoming(schema, AvroLayout.of(last.path("layout")));
        });
    }
}
