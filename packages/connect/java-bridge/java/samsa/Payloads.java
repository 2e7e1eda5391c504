package samsa;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.json.JsonConverter;

/**
 * Schemas and values on their way to and from Samsa, in the form of JsonConverter. That itself
 * would read NaN and -0.0 as 0, write the whole array of a ByteBuffer, and reject a required field
 * that has only its default. Each method throws DataException.
 */
final class Payloads {
    private final JsonConverter json = new JsonConverter();

    Payloads() {
        json.configure(Map.of("schemas.enable", false, "replace.null.with.default", false), false);
    }

    String writeSchema(Schema schema) {
        return String.valueOf(json.asJsonSchema(schema));
    }

    Schema readSchema(String text) {
        return json.asConnectSchema(parse(text));
    }

    String write(Schema schema, Object value) {
        if (schema == null)
            return new String(json.fromConnectData("", null, value), StandardCharsets.UTF_8);
        var text = new StringWriter();
        try (JsonGenerator out = Host.JSON.createGenerator(text)) {
            write(out, schema, value);
        } catch (IOException | ClassCastException error) {
            throw new DataException("The value does not fit its schema: " + error.getMessage());
        }
        return text.toString();
    }

    Object read(Schema schema, String text) {
        if (schema != null) return read(schema, parse(text));
        return json.toConnectData("", text.getBytes(StandardCharsets.UTF_8)).value();
    }

    /** The bytes or the number that store a value of a logical type; any other value itself. */
    static Object fromLogical(Schema schema, Object value) {
        return switch (String.valueOf(schema.name())) {
            case Decimal.LOGICAL_NAME -> Decimal.fromLogical(schema, (BigDecimal) value);
            case Date.LOGICAL_NAME -> Date.fromLogical(schema, (java.util.Date) value);
            case Time.LOGICAL_NAME -> Time.fromLogical(schema, (java.util.Date) value);
            case Timestamp.LOGICAL_NAME -> Timestamp.fromLogical(schema, (java.util.Date) value);
            default -> value instanceof ByteBuffer buffer ? Utils.toArray(buffer) : value;
        };
    }

    static Object toLogical(Schema schema, Object stored) {
        return switch (String.valueOf(schema.name())) {
            case Decimal.LOGICAL_NAME -> Decimal.toLogical(schema, (byte[]) stored);
            case Date.LOGICAL_NAME -> Date.toLogical(schema, (Integer) stored);
            case Time.LOGICAL_NAME -> Time.toLogical(schema, (Integer) stored);
            case Timestamp.LOGICAL_NAME -> Timestamp.toLogical(schema, (Long) stored);
            default -> stored;
        };
    }

    /** As the class of the integer type of the schema, whose range it must have. */
    static Object narrow(Schema schema, long number) {
        Number narrowed = switch (schema.type()) {
            case INT8 -> Byte.valueOf((byte) number);
            case INT16 -> Short.valueOf((short) number);
            case INT32 -> Integer.valueOf((int) number);
            default -> Long.valueOf(number);
        };
        if (narrowed.longValue() == number) return narrowed;
        throw new DataException("A number is too large for " + schema.type());
    }

    /** Requires a struct of this schema. */
    static Struct struct(Schema schema, Object value) {
        Struct struct = (Struct) value;
        if (struct.schema().equals(schema)) return struct;
        throw new DataException("Mismatching schema.");
    }

    static byte[] bytes(JsonNode base64) {
        return Base64.getDecoder().decode(base64.asText());
    }

    private static JsonNode parse(String text) {
        try {
            return Host.JSON.readTree(text);
        } catch (IOException error) {
            throw new DataException(error);
        }
    }

    private static void write(JsonGenerator out, Schema schema, Object given) throws IOException {
        Object value = given == null && !schema.isOptional() ? schema.defaultValue() : given;
        if (value == null) {
            out.writeNull();
            return;
        }
        switch (schema.type()) {
            case ARRAY -> {
                out.writeStartArray();
                for (Object item : (Collection<?>) value) write(out, schema.valueSchema(), item);
                out.writeEndArray();
            }
            case MAP -> writeMap(out, schema.keySchema(), schema.valueSchema(), (Map<?, ?>) value);
            case STRUCT -> {
                Struct struct = struct(schema, value);
                out.writeStartObject();
                for (Field field : schema.fields()) {
                    out.writeFieldName(field.name());
                    write(out, field.schema(), struct.getWithoutDefault(field.name()));
                }
                out.writeEndObject();
            }
            case BOOLEAN -> out.writeBoolean((Boolean) value);
            case FLOAT32 -> out.writeNumber((Float) value);
            case FLOAT64 -> out.writeNumber((Double) value);
            case STRING -> out.writeString((String) value);
            case BYTES -> out.writeBinary((byte[]) fromLogical(schema, value));
            default -> out.writeNumber(widen(schema, fromLogical(schema, value)));
        }
    }

    /** The reverse of `narrow`. Throws ClassCastException for a number of another type. */
    static long widen(Schema schema, Object number) {
        return switch (schema.type()) {
            case INT8 -> (Byte) number;
            case INT16 -> (Short) number;
            case INT32 -> (Integer) number;
            default -> (Long) number;
        };
    }

    /** A map with strings as keys is an object, and any other a list of pairs. */
    private static void writeMap(JsonGenerator out, Schema keys, Schema values, Map<?, ?> map)
            throws IOException {
        if (keys.type() == Schema.Type.STRING) {
            out.writeStartObject();
            for (var entry : map.entrySet()) {
                if (entry.getKey() == null) throw new DataException("A map has the key null");
                out.writeFieldName((String) entry.getKey());
                write(out, values, entry.getValue());
            }
            out.writeEndObject();
            return;
        }
        out.writeStartArray();
        for (var entry : map.entrySet()) {
            out.writeStartArray();
            write(out, keys, entry.getKey());
            write(out, values, entry.getValue());
            out.writeEndArray();
        }
        out.writeEndArray();
    }

    private static Object read(Schema schema, JsonNode node) {
        if (node == null || node.isNull()) return null;
        return toLogical(schema, switch (schema.type()) {
            case BOOLEAN -> node.booleanValue();
            case INT8, INT16, INT32, INT64 -> narrow(schema, node.longValue());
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
        });
    }

    private static Map<Object, Object> readMap(Schema keys, Schema values, JsonNode node) {
        Map<Object, Object> map = new LinkedHashMap<>();
        for (var entry : node.properties()) map.put(entry.getKey(), read(values, entry.getValue()));
        if (node.isArray())
            for (JsonNode pair : node) map.put(read(keys, pair.get(0)), read(values, pair.get(1)));
        return map;
    }
}
