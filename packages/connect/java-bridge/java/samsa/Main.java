package samsa;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import org.apache.kafka.connect.cli.ConnectDistributed;
import org.apache.kafka.connect.connector.policy.AllConnectorClientConfigOverridePolicy;
import org.apache.kafka.connect.runtime.Connect;
import org.apache.kafka.connect.runtime.isolation.Plugins;
import org.apache.kafka.connect.runtime.rest.ConnectRestServer;

/**
 * Apache Kafka's distributed worker. Its configuration comes from Samsa instead of a file, and its
 * requests to other workers go through Samsa.
 */
public final class Main extends ConnectDistributed {
    public static void main(String[] args) {
        Host.connect();
        try {
            new Main().serve(Host.call("settings", Map.of()));
        } catch (Throwable error) {
            org.slf4j.LoggerFactory.getLogger(Main.class).error("Cannot start: " + error, error);
            Runtime.getRuntime().halt(2);
        }
    }

    private void serve(JsonNode settings) throws ReflectiveOperationException {
        Map<String, String> properties =
            Host.JSON.convertValue(settings.get("properties"), new TypeReference<>() {});
        TokenCheck.token = settings.get("token").asText();
        var plugins = new Plugins(properties);
        plugins.compareAndSwapWithDelegatingLoader();
        var config = createConfig(properties);
        var peers = new Peers(config);
        var server = new ConnectRestServer(config.rebalanceTimeout(), peers, config.originals());
        server.initializeServer();
        // Samsa applies the override policy, before it adds overrides of its own.
        var policy = new AllConnectorClientConfigOverridePolicy();
        String workerId = settings.get("workerId").asText();
        var herder = createHerder(config, workerId, plugins, policy, server, peers);
        Tasks.watch(herder);
        var connect = new Connect<>(herder, server);
        connect.start();
        Host.call("listening", Map.of("port", server.serverUrl().getPort()));
        connect.awaitStop();
    }
}
