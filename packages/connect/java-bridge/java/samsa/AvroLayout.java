package samsa;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;

/**
 * Avro's binary encoding of the values of a Connect schema, as Connect's avro-layout.ts describes
 * it. It gives up at anything unusual, so that Samsa's converter decides on that and on all errors.
 */
record AvroLayout(int nullIndex, List<AvroLayout> parts, List<String> symbols) {
    /** Null if Samsa has described none. */
    static AvroLayout of(JsonNode node) {
        if (!node.isObject()) return null;
        List<AvroLayout> parts = new ArrayList<>();
        for (JsonNode part : node.get("parts")) parts.add(of(part));
        List<String> symbols = new ArrayList<>();
        for (JsonNode symbol : node.path("symbols")) symbols.add(symbol.asText());
        return new AvroLayout(
            node.get("nullIndex").asInt(), parts, node.has("symbols") ? symbols : null);
    }

    /** Null if it gives up. */
    byte[] tryWrite(byte[] prefix, Schema schema, Object value) {
        try {
            var out = new Output();
            out.room(prefix.length).put(prefix);
            write(out, schema, value);
            return Arrays.copyOf(out.buffer.array(), out.buffer.position());
        } catch (RuntimeException unusual) {
            return null;
        }
    }

    /** Null if it gives up. */
    Object tryRead(Schema schema, byte[] bytes, int start) {
        try {
            var in = new Input(bytes, start);
            Object value = read(in, schema);
            return in.buffer.hasRemaining() ? null : value;
        } catch (RuntimeException unusual) {
            return null;
        }
    }

    private void write(Output out, Schema schema, Object given) {
        Object value = given == null && !schema.isOptional() ? schema.defaultValue() : given;
        require(value != null || nullIndex >= 0);
        if (nullIndex >= 0) out.number(value == null ? nullIndex : 1 - nullIndex);
        if (value == null) return;
        switch (schema.type()) {
            case BOOLEAN -> out.room(1).put((byte) ((Boolean) value ? 1 : 0));
            case FLOAT32 -> out.room(Float.BYTES).putFloat((Float) value);
            case FLOAT64 -> out.room(Double.BYTES).putDouble((Double) value);
            case STRING -> out.string((String) value);
            case BYTES -> out.bytes((byte[]) Payloads.fromLogical(schema, value));
            case ARRAY -> {
                Collection<?> items = (Collection<?>) value;
                if (!items.isEmpty()) out.number(items.size());
                for (Object item : items) parts.get(0).write(out, schema.valueSchema(), item);
                out.number(0);
            }
            case MAP -> {
                Map<?, ?> map = (Map<?, ?>) value;
                if (!map.isEmpty()) out.number(map.size());
                for (var entry : map.entrySet()) {
                    parts.get(0).write(out, schema.keySchema(), entry.getKey());
                    parts.get(1).write(out, schema.valueSchema(), entry.getValue());
                }
                out.number(0);
            }
            case STRUCT -> {
                Struct struct = Payloads.struct(schema, value);
                for (Field field : schema.fields())
                    parts.get(field.index())
                        .write(out, field.schema(), struct.getWithoutDefault(field.name()));
            }
            default -> out.number(Payloads.widen(schema, Payloads.fromLogical(schema, value)));
        }
    }

    private Object read(Input in, Schema schema) {
        require(--in.valuesLeft > 0);
        if (nullIndex >= 0 && in.below(2) == nullIndex) return null;
        return Payloads.toLogical(schema, switch (schema.type()) {
            case BOOLEAN -> in.flag();
            case INT8, INT16, INT32, INT64 -> Payloads.narrow(schema, in.number());
            case FLOAT32 -> Float.valueOf(in.buffer.getFloat());
            case FLOAT64 -> Double.valueOf(in.buffer.getDouble());
            case STRING -> symbols == null ? in.string() : symbols.get(in.below(symbols.size()));
            case BYTES -> in.bytes();
            case ARRAY -> {
                List<Object> items = new ArrayList<>();
                in.forEachItem(() -> items.add(parts.get(0).read(in, schema.valueSchema())));
                yield items;
            }
            case MAP -> {
                Map<Object, Object> map = new LinkedHashMap<>();
                in.forEachItem(() -> map.put(parts.get(0).read(in, schema.keySchema()),
                    parts.get(1).read(in, schema.valueSchema())));
                yield map;
            }
            case STRUCT -> {
                Struct struct = new Struct(schema);
                for (Field field : schema.fields()) {
                    Object value = parts.get(field.index()).read(in, field.schema());
                    if (value != null) struct.put(field, value);
                }
                yield struct;
            }
        });
    }

    private static void require(boolean isUsual) {
        if (!isUsual) throw new DataException("unusual");
    }

    private static final class Output {
        ByteBuffer buffer = ByteBuffer.allocate(256).order(ByteOrder.LITTLE_ENDIAN);

        ByteBuffer room(int bytes) {
            if (buffer.remaining() < bytes)
                buffer = ByteBuffer.allocate(2 * buffer.position() + bytes)
                    .order(ByteOrder.LITTLE_ENDIAN).put(buffer.flip());
            return buffer;
        }

        void number(long number) {
            room(10);
            long rest = (number << 1) ^ (number >> 63);
            for (; rest >>> 7 != 0; rest >>>= 7) buffer.put((byte) (rest | 0x80));
            buffer.put((byte) rest);
        }

        void bytes(byte[] bytes) {
            number(bytes.length);
            room(bytes.length).put(bytes);
        }

        void string(String text) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            // Half of a surrogate pair has become a question mark.
            require(text.equals(new String(bytes, StandardCharsets.UTF_8)));
            bytes(bytes);
        }
    }

    private static final class Input {
        final ByteBuffer buffer;
        /** A value may have no bytes, so a few bytes could announce any number of them. */
        int valuesLeft = 100_000;

        Input(byte[] bytes, int start) {
            buffer = ByteBuffer.wrap(bytes).position(start).order(ByteOrder.LITTLE_ENDIAN);
        }

        long number() {
            long bits = 0;
            for (int shift = 0; ; shift += 7) {
                byte next = buffer.get();
                require(shift < 63 || next == 1);
                bits |= (next & 0x7fL) << shift;
                if (next >= 0) return (bits >>> 1) ^ -(bits & 1);
            }
        }

        int below(int limit) {
            long number = number();
            require(number >= 0 && number < limit);
            return (int) number;
        }

        boolean flag() {
            byte flag = buffer.get();
            require(flag == 0 || flag == 1);
            return flag == 1;
        }

        byte[] bytes() {
            byte[] bytes = new byte[below(buffer.remaining())];
            buffer.get(bytes);
            return bytes;
        }

        String string() {
            String text = new String(bytes(), StandardCharsets.UTF_8);
            // Bytes that are no UTF-8 have become this character.
            require(text.indexOf('\ufffd') < 0);
            return text;
        }

        void forEachItem(Runnable read) {
            for (int count; (count = below(valuesLeft)) > 0; )
                while (count-- > 0) read.run();
        }
    }
}
