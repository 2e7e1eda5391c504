package samsa;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.errors.RetriableException;

/** Calls the Samsa worker that has started this process: one line of JSON in each direction. */
final class Host {
    static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
        .streamReadConstraints(
            StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
        .build());
    /** Tells a call from what the JVM itself prints. */
    private static final byte[] PREFIX = "\nsamsa:".getBytes(StandardCharsets.UTF_8);
    private static final OutputStream OUT = new FileOutputStream(FileDescriptor.out);
    private static final AtomicLong IDS = new AtomicLong();
    private static final Map<Long, CompletableFuture<JsonNode>> WAITING = new ConcurrentHashMap<>();

    private Host() {}

    /** Takes standard input and output from the plugins. The process ends with its input. */
    static void connect() {
        var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        System.setIn(InputStream.nullInputStream());
        System.setOut(System.err);
        daemon(() -> {
            try {
                for (String line; (line = in.readLine()) != null; ) receive(JSON.readTree(line));
            } catch (IOException error) {
                error.printStackTrace();
            } finally {
                // Nobody is left to commit for, and another worker may already have the tasks.
                Runtime.getRuntime().halt(1);
            }
        });
    }

    /** Blocks until the response. Throws the kind of exception that the response names. */
    static JsonNode call(String method, Map<String, ?> parameters) {
        long id = IDS.incrementAndGet();
        var result = new CompletableFuture<JsonNode>();
        WAITING.put(id, result);
        try {
            send(JSON.writeValueAsBytes(Map.of("id", id, "method", method, "with", parameters)));
            JsonNode response = await(result);
            if (!response.has("error")) return response.path("result");
            String message = response.get("error").asText();
            throw switch (response.path("kind").asText()) {
                case "retriable" -> new RetriableException(message);
                case "data" -> new DataException(message);
                default -> new ConnectException(message);
            };
        } catch (InterruptedException error) {
            throw new InterruptException(error);
        } catch (IOException | ExecutionException error) {
            throw new ConnectException(error);
        } finally {
            WAITING.remove(id);
        }
    }

    /**
     * A task may wait for the registry without an end. Apache's worker does not interrupt it, so it
     * would keep its partitions from its successor.
     */
    private static JsonNode await(CompletableFuture<JsonNode> result)
            throws InterruptedException, ExecutionException {
        for (long waitMs = 1000; ; waitMs = 100)
            try {
                return result.get(waitMs, TimeUnit.MILLISECONDS);
            } catch (TimeoutException slow) {
                // With errors.tolerance=all, an Exception would skip the record.
                if (Tasks.isStopping()) throw new Error("The task stops while it waits for Samsa");
            }
    }

    private static synchronized void send(byte[] json) throws IOException {
        byte[] line = Arrays.copyOf(PREFIX, PREFIX.length + json.length + 1);
        System.arraycopy(json, 0, line, PREFIX.length, json.length);
        line[line.length - 1] = '\n';
        OUT.write(line);
    }

    private static void receive(JsonNode message) {
        // The tasks still need responses while they stop.
        if (message.has("stop")) daemon(() -> System.exit(0));
        CompletableFuture<JsonNode> waiting = WAITING.get(message.path("id").asLong());
        if (waiting != null) waiting.complete(message);
    }

    private static void daemon(Runnable work) {
        Thread thread = new Thread(work, "samsa-host");
        thread.setDaemon(true);
        thread.start();
    }
}
