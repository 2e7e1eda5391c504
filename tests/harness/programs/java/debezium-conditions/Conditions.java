import io.debezium.transforms.Filter;
import java.util.Arrays;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Arguments: a language, a value in JsonConverter's form, and conditions. Prints for each whether
 * Debezium's Filter keeps the record. The value is also its key.
 */
public class Conditions {
  public static void main(String[] args) {
    JsonConverter converter = new JsonConverter();
    converter.configure(Map.of(), false);
    SchemaAndValue data = converter.toConnectData("t.a", args[1].getBytes());
    SourceRecord record =
        new SourceRecord(null, null, "t.a", 0, data.schema(), data.value(), data.schema(), data.value());
    record.headers().add("h", "x", Schema.STRING_SCHEMA);
    for (String condition : Arrays.copyOfRange(args, 2, args.length)) {
      try (Filter<SourceRecord> filter = new Filter<>()) {
        filter.configure(Map.of("language", args[0], "condition", condition));
        System.out.println(filter.apply(record) != null);
      } catch (RuntimeException error) {
        System.out.println("error");
      }
    }
  }
}
