// Runs cases of transforms, predicates and converters with Apache Kafka's classes: one JSON object in each line of the input and the output.
// packages/connect/connect/test/data-cases.ts describes the notation.
import com.fasterxml.jackson.databind.*;
import java.io.*;
import java.math.BigDecimal;
import java.util.*;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.storage.HeaderConverter;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;
import static java.nio.charset.StandardCharsets.UTF_8;

@SuppressWarnings("unchecked")
public class DataCases {
  static final ObjectMapper JSON = new ObjectMapper();
  static final JsonConverter SCHEMAS = new JsonConverter(false);
  static final Map<String, Object> configured = new HashMap<>();

  public static void main(String[] arguments) throws Exception {
    SCHEMAS.configure(Map.of(), false);
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    try (var output = new PrintWriter(System.out, false, UTF_8)) {
      for (String line; (line = input.readLine()) != null; ) {
        Object response;
        try {
          response = Collections.singletonMap("out", respond(JSON.readTree(line)));
        } catch (RuntimeException error) {
          response = Map.of("error", error.getClass().getSimpleName());
        }
        output.println(JSON.writeValueAsString(response));
      }
    }
  }

  static Object plugin(String name, JsonNode given) throws Exception {
    if (configured.containsKey(name + given)) return configured.get(name + given);
    Map<String, String> config = JSON.convertValue(given, Map.class);
    config.put("converter.type", "value");
    Object plugin = Class.forName("org.apache.kafka.connect." + name).getConstructor().newInstance();
    ((org.apache.kafka.common.Configurable) plugin).configure(config);
    configured.put(name + given, plugin);
    return plugin;
  }

  static Object respond(JsonNode given) throws Exception {
    Object plugin = plugin(given.get("class").asText(), given.get("config"));
    JsonNode in = given.get("in");
    if (plugin instanceof Predicate) return ((Predicate<SinkRecord>) plugin).test(record(in));
    if (plugin instanceof Transformation) return tagRecord(((Transformation<SinkRecord>) plugin).apply(record(in)));
    var converter = (HeaderConverter) plugin;
    if (given.get("kind").asText().endsWith("write")) {
      Schema schema = schema(in.get("schema"));
      return tagBytes(converter.fromConnectHeader("t", "h", schema, value(schema, in.get("value"))));
    }
    byte[] bytes = in.isNull() ? null : in.isTextual() ? in.asText().getBytes(UTF_8) : in.get("base64").binaryValue();
    var read = Objects.requireNonNullElse(converter.toConnectHeader("t", "h", bytes), SchemaAndValue.NULL);
    return tagPart(read.schema(), read.value());
  }

  static Schema schema(JsonNode node) {
    return node == null ? null : SCHEMAS.asConnectSchema(node);
  }

  static SinkRecord record(JsonNode in) {
    Schema keySchema = schema(in.get("keySchema")), schema = schema(in.get("schema"));
    Long timestamp = in.has("timestamp") ? in.get("timestamp").asLong() : null;
    var record = new SinkRecord(in.path("topic").asText("t"), 0, keySchema, value(keySchema, in.get("key")), schema, value(schema, in.get("value")),
        in.path("offset").asLong(), timestamp, TimestampType.CREATE_TIME);
    for (JsonNode header : in.path("headers")) record.headers().add(header.get("key").asText(), value(null, header.get("value")), null);
    return record;
  }

  static Object value(Schema schema, JsonNode node) {
    if (node == null || node.isNull()) return null;
    if (!node.isObject()) return node.isBoolean() ? (Object) node.asBoolean() : node.asText();
    String type = node.fieldNames().next();
    JsonNode content = node.get(type);
    String text = content.asText();
    switch (type) {
      case "int8": return Byte.valueOf(text);
      case "int16": return Short.valueOf(text);
      case "int32": return Integer.valueOf(text);
      case "int64": return Long.valueOf(text);
      case "float32": return Float.valueOf(text);
      case "float64": return Double.valueOf(text);
      case "bytes": return Base64.getDecoder().decode(text);
      case "decimal": return new BigDecimal(text);
      case "date": return new Date(Long.parseLong(text));
      case "struct":
        var struct = new Struct(schema);
        for (var field : content.properties()) struct.put(field.getKey(), value(schema.field(field.getKey()).schema(), field.getValue()));
        return struct;
      case "array":
        var list = new ArrayList<>();
        for (JsonNode item : content) list.add(value(schema == null ? null : schema.valueSchema(), item));
        return list;
      default:
        var map = new LinkedHashMap<>();
        for (JsonNode pair : content) map.put(value(null, pair.get(0)), value(schema == null ? null : schema.valueSchema(), pair.get(1)));
        return map;
    }
  }

  static Object tagRecord(SinkRecord record) {
    if (record == null) return null;
    var tagged = tagPart(record.valueSchema(), record.value());
    tagged.put("topic", record.topic());
    tagged.put("partition", record.kafkaPartition());
    tagged.put("keySchema", SCHEMAS.asJsonSchema(record.keySchema()));
    tagged.put("key", tag(record.key()));
    if (record.timestamp() != null) tagged.put("timestamp", record.timestamp());
    var headers = new ArrayList<>();
    for (var header : record.headers()) {
      var part = tagPart(header.schema(), header.value());
      part.put("key", header.key());
      headers.add(part);
    }
    if (!headers.isEmpty()) tagged.put("headers", headers);
    return tagged;
  }

  static Map<String, Object> tagPart(Schema schema, Object value) {
    var tagged = new LinkedHashMap<String, Object>();
    tagged.put("schema", SCHEMAS.asJsonSchema(schema));
    tagged.put("value", tag(value));
    return tagged;
  }

  static Object tag(Object value) {
    if (value instanceof Byte) return Map.of("int8", value);
    if (value instanceof Short) return Map.of("int16", value);
    if (value instanceof Integer) return Map.of("int32", value);
    if (value instanceof Long) return Map.of("int64", value.toString());
    if (value instanceof Float) return Map.of("float32", value.toString());
    if (value instanceof Double) return Map.of("float64", value.toString());
    if (value instanceof byte[]) return Map.of("bytes", value);
    if (value instanceof BigDecimal decimal) return Map.of("decimal", decimal.toPlainString());
    if (value instanceof Date date) return Map.of("date", String.valueOf(date.getTime()));
    if (value instanceof List<?> list) return Map.of("array", list.stream().map(DataCases::tag).toList());
    if (value instanceof Map<?, ?> map) {
      var pairs = map.entrySet().stream().map(entry -> Arrays.asList(tag(entry.getKey()), tag(entry.getValue())));
      return Map.of("map", pairs.sorted(Comparator.comparing(pair -> JSON.valueToTree(pair).toString())).toList());
    }
    if (!(value instanceof Struct struct)) return value;
    var fields = new LinkedHashMap<>();
    for (Field field : struct.schema().fields()) fields.put(field.name(), tag(struct.getWithoutDefault(field.name())));
    return Map.of("struct", fields);
  }

  static Object tagBytes(byte[] bytes) {
    if (bytes == null) return null;
    String text = new String(bytes, UTF_8);
    return Arrays.equals(text.getBytes(UTF_8), bytes) && text.chars().allMatch(code -> code >= 0x20) ? text : Map.of("base64", bytes);
  }
}
