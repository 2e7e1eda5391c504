import static java.util.Map.entry;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.ByteBuffer;
import java.util.*;
import java.util.stream.Collectors;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.Schema;
import org.apache.iceberg.SchemaParser;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.hadoop.HadoopCatalog;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.util.ByteBuffers;
import org.apache.kafka.connect.cli.ConnectDistributed;

/**
 * Iceberg's sink in a worker of Kafka Connect, and Iceberg's library. Each line of the input is a
 * command with tabs between its parts, and gets a response that begins with "> ".
 */
public class Original {
    static final ObjectMapper JSON = new ObjectMapper();

    public static void main(String[] args) throws Exception {
        var worker = Map.ofEntries(
            entry("bootstrap.servers", args[0]),
            entry("group.id", "original"),
            entry("listeners", "http://127.0.0.1:0"),
            entry("plugin.discovery", "service_load"),
            entry("key.converter", "org.apache.kafka.connect.storage.StringConverter"),
            entry("value.converter", "org.apache.kafka.connect.json.JsonConverter"));
        var settings = new HashMap<>(worker);
        for (var kind : List.of("config", "offset", "status")) {
            settings.put(kind + ".storage.topic", "original-" + kind);
            settings.put(kind + ".storage.replication.factor", "1");
        }
        var herder = new ConnectDistributed().startConnect(settings).herder();
        for (var lines = new Scanner(System.in); lines.hasNextLine(); ) {
            var parts = lines.nextLine().split("\t");
            Object response = "done";
            switch (parts[0]) {
                case "start" -> {
                    var config = JSON.readValue(parts[1], new TypeReference<Map<String, String>>() {});
                    herder.putConnectorConfig(config.get("name"), config, false, (error, created) -> {
                        if (error != null) error.printStackTrace();
                    });
                }
                case "create" -> catalog(parts[1]).createTable(TableIdentifier.parse(parts[2]), SchemaParser.fromJson(parts[3]));
                default -> response = describe(catalog(parts[1]));
            }
            System.out.println("> " + JSON.writeValueAsString(response));
        }
        System.exit(0);
    }

    static HadoopCatalog catalog(String warehouse) {
        return new HadoopCatalog(new Configuration(), warehouse);
    }

    /** The columns, partitions and rows of all tables, as sorted lines without ids. */
    static List<String> describe(HadoopCatalog catalog) throws Exception {
        var lines = new ArrayList<String>();
        for (var namespace : catalog.listNamespaces())
            for (var name : catalog.listTables(namespace)) {
                var table = catalog.loadTable(name);
                Schema schema = table.schema();
                TypeUtil.indexByName(schema.asStruct()).forEach((path, id) -> {
                    var field = schema.findField(id);
                    var type = field.type().isPrimitiveType() ? field.type() : field.type().typeId();
                    lines.add(name + " column " + path + " " + type + (field.isRequired() ? " required" : ""));
                });
                for (var field : table.spec().fields())
                    lines.add(name + " partition " + field.name() + " " + field.transform());
                try (var rows = IcebergGenerics.read(table).build()) {
                    rows.forEach(row -> lines.add(name + " row " + text(row)));
                }
            }
        Collections.sort(lines);
        return lines;
    }

    static String text(Object value) {
        if (value instanceof Record row)
            return row.struct().fields().stream().map(field -> field.name() + "=" + text(row.getField(field.name())))
                .sorted().collect(Collectors.joining(", ", "{", "}"));
        if (value instanceof List<?> list) return list.stream().map(Original::text).toList().toString();
        if (value instanceof Map<?, ?> map) return new TreeMap<>(map).toString();
        if (value instanceof ByteBuffer bytes) return HexFormat.of().formatHex(ByteBuffers.toByteArray(bytes));
        return String.valueOf(value);
    }
}
