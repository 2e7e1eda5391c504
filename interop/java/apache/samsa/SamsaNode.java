package samsa;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import kafka.server.KafkaConfig;
import kafka.server.SharedServer;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.IntegrationTestUtils;
import org.apache.kafka.server.ProcessRole;

/** The process of one node, and what can be observed of it: its metrics, its metadata log and its responses. */
final class SamsaNode {
    private static final String PROGRAM = System.getProperty("samsa.program", "samsa");
    private static final String PROGRAM_WITH_PRINCIPALS = System.getProperty("samsa.program.with.principals");
    private static final String SECURITY_PROPERTIES = "(java.security|org.apache.kafka.sasl)\\..*";
    private static final long RECENT_MS = 50;
    private static final long LIMIT_MS = 120_000;

    static {
        // Apache's tests fail if they leave a thread behind, such as the timer of idle connections.
        System.setProperty("http.keepAlive", "false");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    }

    final NodeProperties properties;
    final KafkaConfig config;
    final AppliedMetadata metadata;
    private final Path folder;
    private final PrincipalService principals;
    private volatile Process process;
    private volatile boolean hasBroker;
    private volatile int httpPort;
    private volatile String lastMetrics = "";
    private volatile long lastMetricsMs;

    SamsaNode(SharedServer shared) throws IOException {
        properties = new NodeProperties(shared);
        config = properties.config;
        metadata = new AppliedMetadata(this);
        principals = PrincipalService.isNeeded(config) ? new PrincipalService(config) : null;
        folder = Files.createTempDirectory("samsa-apache-");
    }

    boolean isRunning() {
        return process != null && process.isAlive();
    }

    boolean runsBroker() {
        return hasBroker && isRunning();
    }

    void startController() throws Exception {
        launch(config.processRoles().contains(ProcessRole.BrokerRole));
        await(() -> metric("kafka_controller_kafkacontroller_activecontrollercount").isPresent());
    }

    void startBroker() throws Exception {
        launch(true);
        await(() -> get("/health/ready").isPresent());
    }

    /** Tests expect the controller of a combined node to survive its broker, so the process starts again with that role alone. */
    void stopBroker() throws Exception {
        if (!runsBroker()) return;
        stop();
        if (!config.processRoles().contains(ProcessRole.ControllerRole)) return;
        launch(false);
        await(() -> get("/health/ready").isPresent());
    }

    private synchronized void launch(boolean withBroker) throws Exception {
        if (isRunning() && hasBroker == withBroker) return;
        stop();
        if (process == null) properties.writeDirectoryIds();
        httpPort = Ports.free();
        Properties resolved = properties.resolved(withBroker);
        resolved.put("http.listener", "127.0.0.1:" + httpPort);
        resolved.put("http.security.listener.name", "none");
        Path file = folder.resolve("server.properties");
        try (OutputStream out = Files.newOutputStream(file)) {
            resolved.store(out, null);
        }
        ProcessBuilder builder = principals == null ? new ProcessBuilder(PROGRAM, "start", "-c", file.toString())
            : new ProcessBuilder(PROGRAM_WITH_PRINCIPALS, file.toString(), String.valueOf(principals.port()));
        builder.environment().put("KAFKA_OPTS", System.getProperties().stringPropertyNames().stream().filter(key -> key.matches(SECURITY_PROPERTIES))
            .map(key -> "-D" + key + "=" + System.getProperty(key)).collect(Collectors.joining(" ")));
        lastMetrics = "";
        hasBroker = withBroker;
        builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("output").toFile()));
        // While another process is being created, it holds copies of the reserved sockets.
        synchronized (SamsaNode.class) {
            properties.releasePorts();
            process = builder.start();
        }
    }

    void await(BooleanSupplier condition) throws InterruptedException {
        long untilMs = System.currentTimeMillis() + LIMIT_MS;
        while (!condition.getAsBoolean()) {
            if (!isRunning()) throw new IllegalStateException("the node has ended: " + output());
            if (System.currentTimeMillis() > untilMs) throw new IllegalStateException("the node is not ready: " + output());
            Thread.sleep(100);
        }
    }

    synchronized void stop() throws InterruptedException {
        if (!isRunning()) return;
        process.destroy();
        if (!process.waitFor(LIMIT_MS, TimeUnit.MILLISECONDS)) throw new IllegalStateException("the node did not stop: " + output());
    }

    void kill() {
        if (process != null) process.destroyForcibly().onExit().join();
        Utils.closeQuietly(principals, "the principal service");
    }

    void close() {
        kill();
        properties.releasePorts();
        Utils.closeQuietly(() -> Utils.delete(folder.toFile()), "the folder of the node");
    }

    /** The end of the node's log. */
    String output() {
        try {
            String all = Files.readString(folder.resolve("output"));
            return "node " + config.nodeId() + "\n" + all.substring(Math.max(0, all.length() - 4000));
        } catch (IOException e) {
            return "";
        }
    }

    /** @param name  as Prometheus has it, with labels. A stopped node keeps the last values that were read. */
    Optional<Double> metric(String name) {
        if (isRunning()) get("/metrics").ifPresent(text -> lastMetrics = text);
        lastMetricsMs = System.currentTimeMillis();
        return lastMetric(name);
    }

    /** For tests that read a metric after each record: they would be too slow to exceed a quota. */
    Optional<Double> recentMetric(String name) {
        return System.currentTimeMillis() - lastMetricsMs < RECENT_MS ? lastMetric(name) : metric(name);
    }

    private Optional<Double> lastMetric(String name) {
        return lastMetrics.lines().filter(line -> line.startsWith(name + " ")).findFirst().map(line -> Double.valueOf(line.substring(name.length())));
    }

    /** The sum of a metric over all its labels; absent if the node does not have it. */
    Optional<Double> total(String name) {
        return get("/metrics").orElse("").lines().filter(line -> line.startsWith(name + "{"))
            .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ')))).reduce(Double::sum);
    }

    /** -1 if the node does not have the metric. */
    long number(String name) {
        return metric(name).orElse(-1.0).longValue();
    }

    private Optional<String> get(String path) {
        try (InputStream in = URI.create("http://127.0.0.1:" + httpPort + path).toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
            return Optional.of(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    <T extends AbstractResponse> T askBroker(AbstractRequest.Builder<?> request) throws IOException {
        return ask(config.interBrokerListenerName().value(), request);
    }

    <T extends AbstractResponse> T askController(AbstractRequest.Builder<?> request) throws IOException {
        return ask(properties.controllerListener(), request);
    }

    private <T extends AbstractResponse> T ask(String listener, AbstractRequest.Builder<?> request) throws IOException {
        SecurityProtocol protocol = config.effectiveListenerSecurityProtocolMap().get(ListenerName.normalised(listener));
        if (protocol != SecurityProtocol.PLAINTEXT) throw Facade.inside(request.apiKey() + " without a login");
        return IntegrationTestUtils.connectAndReceive(request.build(), properties.port(listener));
    }
}
