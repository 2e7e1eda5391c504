package samples;

import static org.apache.kafka.connect.data.SchemaBuilder.*;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.*;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.*;

/** The values that Source writes. */
final class Samples {
    private static final Schema ROW = struct().name("shop.orders.Value").optional()
        .field("id", INT64_SCHEMA).field("customer", OPTIONAL_STRING_SCHEMA)
        .field("item", OPTIONAL_STRING_SCHEMA).field("count", OPTIONAL_INT32_SCHEMA)
        .field("price", Decimal.builder(2).optional().build())
        .field("paid", OPTIONAL_BOOLEAN_SCHEMA)
        .field("created", Timestamp.builder().optional().build()).build();
    private static final Schema ORIGIN = struct().name("shop.Source")
        .field("version", STRING_SCHEMA).field("connector", STRING_SCHEMA)
        .field("db", STRING_SCHEMA).field("table", STRING_SCHEMA).field("ts_ms", INT64_SCHEMA)
        .field("txId", OPTIONAL_INT64_SCHEMA).field("lsn", OPTIONAL_INT64_SCHEMA).build();
    private static final Schema CHANGE = struct().name("shop.orders.Envelope")
        .field("before", ROW).field("after", ROW).field("source", ORIGIN)
        .field("op", STRING_SCHEMA).field("ts_ms", OPTIONAL_INT64_SCHEMA).build();

    /** An insertion, as change capture describes it. */
    static SchemaAndValue change(long id) {
        long ms = 1_700_000_000_000L + id;
        Struct row = new Struct(ROW).put("id", id).put("customer", "customer " + id % 1000)
            .put("item", "lamp " + id).put("count", (int) id % 7).put("paid", id % 2 == 0)
            .put("price", BigDecimal.valueOf(id, 2)).put("created", new java.util.Date(ms));
        Struct origin = new Struct(ORIGIN).put("version", "3.7.1").put("connector", "postgresql")
            .put("db", "shop").put("table", "orders").put("ts_ms", ms).put("txId", id / 10)
            .put("lsn", id * 100);
        return new SchemaAndValue(CHANGE, new Struct(CHANGE)
            .put("after", row).put("source", origin).put("op", "c").put("ts_ms", ms));
    }

    /** Each type, with values at its edges. */
    static List<SchemaAndValue> edges() {
        Schema union = struct().name("io.confluent.connect.avro.Union").optional()
            .field("int", OPTIONAL_INT32_SCHEMA).field("string", OPTIONAL_STRING_SCHEMA).build();
        return List.of(
            change(1),
            new SchemaAndValue(STRING_SCHEMA, "bare"),
            new SchemaAndValue(OPTIONAL_INT64_SCHEMA, -7L),
            new SchemaAndValue(BYTES_SCHEMA, new byte[] {1, 2}),
            new SchemaAndValue(null, Map.of("no schema", List.of(1L, "a"))),
            fields(INT8_SCHEMA, Byte.MIN_VALUE, Byte.MAX_VALUE),
            fields(INT16_SCHEMA, Short.MIN_VALUE, Short.MAX_VALUE),
            fields(OPTIONAL_INT32_SCHEMA, Integer.MIN_VALUE, Integer.MAX_VALUE, 0, 64, null),
            fields(INT64_SCHEMA, Long.MIN_VALUE, Long.MAX_VALUE, (1L << 53) + 1),
            fields(FLOAT32_SCHEMA, 0.1f, -0f, Float.NaN, Float.MAX_VALUE, 2.2856919E9f),
            fields(FLOAT64_SCHEMA, 0.1, -0.0, Double.NEGATIVE_INFINITY, 2e23, 2.82879384806159E17),
            fields(OPTIONAL_BOOLEAN_SCHEMA, true, false, null),
            fields(STRING_SCHEMA, "", "\u0158eho\u0159 \ud83e\udeb2\n\0", "long".repeat(500)),
            fields(STRING_SCHEMA, "\ufffd"),
            fields(BYTES_SCHEMA, new byte[0], ByteBuffer.wrap(new byte[] {1, 2, 3, 4}, 1, 2)),
            fields(string().optional().defaultValue("default").build(), "given", null),
            fields(int32().defaultValue(7).build(), 1, null),
            fields(Decimal.builder(2).defaultValue(new BigDecimal("1.23")).build(),
                new BigDecimal("-123456789012345678901234.56"), new BigDecimal("0.00"), null),
            fields(org.apache.kafka.connect.data.Date.SCHEMA, new java.util.Date(-86_400_000L)),
            fields(Time.SCHEMA, new java.util.Date(86_399_999L)),
            fields(Timestamp.SCHEMA, new java.util.Date(-1), new java.util.Date(Long.MAX_VALUE)),
            fields(array(OPTIONAL_STRING_SCHEMA).build(), List.of(), Arrays.asList("a", null)),
            fields(map(STRING_SCHEMA, ROW).build(), Map.of(), Collections.singletonMap("k", null)),
            fields(map(INT32_SCHEMA, array(INT8_SCHEMA).build()).optional().build(),
                new TreeMap<>(Map.of(1, List.of((byte) 1), 2, List.of())), null),
            fields(union, new Struct(union).put("int", 1), new Struct(union).put("string", "a")));
    }

    /** A struct with a field for each value. */
    private static SchemaAndValue fields(Schema schema, Object... values) {
        SchemaBuilder builder = struct().name("Edges");
        for (int index = 0; index < values.length; index++) builder.field("f" + index, schema);
        Struct struct = new Struct(builder.build());
        for (int index = 0; index < values.length; index++)
            if (values[index] != null) struct.put("f" + index, values[index]);
        return new SchemaAndValue(struct.schema(), struct);
    }

    /** Equal for values with the same content and classes. */
    static String describe(Object value) {
        if (value instanceof Struct struct)
            return describe(struct.schema().fields().stream().map(field ->
                field.schema().isOptional()
                    ? struct.getWithoutDefault(field.name())
                    : struct.get(field)).toList());
        if (value instanceof Map<?, ?> map)
            return map.entrySet().stream()
                .map(entry -> describe(entry.getKey()) + "=" + describe(entry.getValue()))
                .sorted().toList().toString();
        if (value instanceof List<?> list)
            return list.stream().map(Samples::describe).toList().toString();
        if (value instanceof ByteBuffer buffer) return describe(Utils.toArray(buffer));
        if (value instanceof byte[] bytes) return Arrays.toString(bytes);
        if (value instanceof java.util.Date date) return "Date " + date.getTime();
        return value == null ? "null" : value.getClass().getSimpleName() + " " + value;
    }
}
