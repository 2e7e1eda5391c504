package samsa;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.kafka.connect.runtime.isolation.ClassLoaderFactory;
import org.apache.kafka.connect.runtime.isolation.PluginUtils;
import org.apache.kafka.connect.runtime.isolation.ReflectionScanner;

/**
 * Finds the plugins in a folder, and writes their list to a file as JSON. It adds a jar that
 * declares them as services (KIP-898), so that the worker does not search at each start.
 */
public final class Scan {
    public static void main(String[] args) throws IOException {
        Path folder = Path.of(args[0]);
        var source = PluginUtils.isolatedPluginSource(
            folder, Scan.class.getClassLoader(), new ClassLoaderFactory());
        List<Map<String, String>> found = new ArrayList<>();
        Map<String, String> services = new TreeMap<>();
        new ReflectionScanner().discoverPlugins(Set.of(source)).forEach(plugin -> {
            if (comesWithWorker(plugin.className())) return;
            String type = plugin.type().name().toLowerCase(Locale.ROOT);
            found.add(
                Map.of("class", plugin.className(), "type", type, "version", plugin.version()));
            String service = plugin.type().superClass().getName();
            services.merge(service, plugin.className() + "\n", String::concat);
        });
        Path jar = folder.resolve("samsa-services.jar");
        try (var zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (var service : services.entrySet()) {
                zip.putNextEntry(new ZipEntry("META-INF/services/" + service.getKey()));
                zip.write(service.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }
        Host.JSON.writeValue(Path.of(args[1]).toFile(), found);
        // A plugin may have started threads.
        System.exit(0);
    }

    /** A connector may bring its own copies of Kafka's plugins. */
    private static boolean comesWithWorker(String className) {
        String file = "/" + className.replace('.', '/') + ".class";
        return className.startsWith("org.apache.kafka.") && Scan.class.getResource(file) != null;
    }
}
