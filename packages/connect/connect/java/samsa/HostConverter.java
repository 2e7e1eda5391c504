package samsa;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.storage.Converter;

/**
 * Has Samsa's converter of the same class name do the work. Values travel as the envelopes of
 * JsonConverter.
 */
public abstract class HostConverter implements Converter {
    private final JsonConverter json = new JsonConverter();
    private long id;

    @Override
    public void configure(Map<String, ?> settings, boolean isKey) {
        json.configure(Map.of("replace.null.with.default", false), isKey);
        Map<String, String> properties = new HashMap<>();
        settings.forEach((key, value) -> properties.put(key, String.valueOf(value)));
        properties.put("converter.type", isKey ? "key" : "value");
        var converter = Map.of("className", getClass().getName(), "properties", properties);
        id = Host.call("openConverter", converter).asLong();
    }

    @Override
    public byte[] fromConnectData(String topic, Schema schema, Object value) {
        byte[] envelope = json.fromConnectData(topic, schema, value);
        if (envelope == null) return null;
        String text = new String(envelope, StandardCharsets.UTF_8);
        JsonNode written = Host.call("write", Map.of("id", id, "topic", topic, "envelope", text));
        return written.isTextual() ? bytes(written) : null;
    }

    @Override
    public SchemaAndValue toConnectData(String topic, byte[] bytes) {
        return toConnectData(topic, new RecordHeaders(), bytes);
    }

    @Override
    public SchemaAndValue toConnectData(String topic, Headers headers, byte[] bytes) {
        if (bytes == null) return SchemaAndValue.NULL;
        // A header can hold the id of the schema.
        List<Object[]> pairs = new ArrayList<>();
        for (Header header : headers) pairs.add(new Object[] {header.key(), header.value()});
        JsonNode text =
            Host.call("read", Map.of("id", id, "topic", topic, "bytes", bytes, "headers", pairs));
        if (!text.isTextual()) return SchemaAndValue.NULL;
        try {
            JsonNode envelope = Host.JSON.readTree(text.asText());
            if (envelope.get("schema").isNull())
                return json.toConnectData(topic, text.asText().getBytes(StandardCharsets.UTF_8));
            Schema schema = json.asConnectSchema(envelope.get("schema"));
            return new SchemaAndValue(schema, read(schema, envelope.get("payload")));
        } catch (IOException error) {
            throw new DataException(error);
        }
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

    /** JsonConverter would read NaN, the infinities and -0.0 as 0. */
    private static Object read(Schema schema, JsonNode node) {
        if (node == null || node.isNull()) return null;
        return switch (String.valueOf(schema.name())) {
            case Decimal.LOGICAL_NAME -> Decimal.toLogical(schema, bytes(node));
            case Date.LOGICAL_NAME -> Date.toLogical(schema, node.intValue());
            case Time.LOGICAL_NAME -> Time.toLogical(schema, node.intValue());
            case Timestamp.LOGICAL_NAME -> Timestamp.toLogical(schema, node.longValue());
            default -> readPlain(schema, node);
        };
    }

    private static Object readPlain(Schema schema, JsonNode node) {
        return switch (schema.type()) {
            case BOOLEAN -> node.booleanValue();
            case INT8 -> (byte) node.intValue();
            case INT16 -> (short) node.intValue();
            case INT32 -> node.intValue();
            case INT64 -> node.longValue();
            case FLOAT32 -> Float.valueOf(node.asText());
            case FLOAT64 -> Double.valueOf(node.asText());
            case STRING -> node.textValue();
            case BYTES -> bytes(node);
            case ARRAY -> {
                List<Object> items = new ArrayList<>();
                for (JsonNode item : node) items.add(read(schema.valueSchema(), item));
                yield items;
            }
            case MAP -> readMap(schema.keySchema(), schema.valueSchema(), node);
            case STRUCT -> {
                Struct struct = new Struct(schema);
                for (Field field : schema.fields()) {
                    Object value = read(field.schema(), node.get(field.name()));
                    if (value != null) struct.put(field, value);
                }
                yield struct;
            }
        };
    }

    /** A map with strings as keys is an object, and any other a list of pairs. */
    private static Map<Object, Object> readMap(Schema keys, Schema values, JsonNode node) {
        Map<Object, Object> map = new LinkedHashMap<>();
        for (var entry : node.properties()) map.put(entry.getKey(), read(values, entry.getValue()));
        if (node.isArray())
            for (JsonNode pair : node) map.put(read(keys, pair.get(0)), read(values, pair.get(1)));
        return map;
    }

    private static byte[] bytes(JsonNode base64) {
        return Base64.getDecoder().decode(base64.asText());
    }
}
