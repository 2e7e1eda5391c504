package samsa;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** The process that runs the nodes (node-host.ts). It ends with its input. If it fails, so does the test, and the next one gets a new process. */
final class NodeHost {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static Process process;

    private NodeHost() { }

    static synchronized JsonNode call(int node, String command, Object... arguments) {
        try {
            if (process == null) {
                process = new ProcessBuilder(System.getProperty("samsa.node"), "--disable-warning=ExperimentalWarning", System.getProperty("samsa.host"))
                    .redirectError(ProcessBuilder.Redirect.INHERIT).start();
            }
            String request = JSON.writeValueAsString(Stream.concat(Stream.of(node, command), Stream.of(arguments)).toList());
            process.outputWriter(StandardCharsets.UTF_8).append(request).append('\n').flush();
            String line = process.inputReader(StandardCharsets.UTF_8).readLine();
            if (line == null) throw new IOException("no response");
            JsonNode response = JSON.readTree(line);
            if (response.has("error")) throw new IllegalStateException(response.get("error").asText());
            return response.path("value");
        } catch (IOException e) {
            process = null;
            throw new UncheckedIOException("the process of the nodes has ended", e);
        }
    }
}
