package samsa;

import java.util.OptionalInt;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.raft.LogOffsetMetadata;

/** What tests read from brokers and controllers alike. */
final class RemoteServer {
    private RemoteServer() { }

    static Facade of(SamsaNode node) {
        Facade.Answer port = call -> node.properties.port(call.<ListenerName>get(0).value());
        return new Facade()
            .on("boundPort", port)
            .on("socketServer", call -> new Facade().on("boundPort", port).on("config", inner -> node.config))
            .on("metadataCache", call -> node.metadata.cache())
            .on("loader", call -> node.isRunning() ? new Facade().on("lastAppliedOffset", inner -> node.metadata.offset()) : null)
            .on("raftManager", call -> raftManager(node))
            .on("authorizerPlugin", call -> RemoteSecurity.authorizer(node))
            .on("credentialProvider", call -> RemoteSecurity.credentials(node))
            .on("quotaManagers quotas", call -> new RemoteQuotas(node).managers())
            .on("metrics", call -> new RemoteQuotas(node).metrics())
            .on("tokenCache", call -> RemoteSecurity.tokens(node))
            .on("controllerServerMetrics", call -> new Facade()
                .on("fencedBrokerCount", inner -> (int) node.number("kafka_controller_kafkacontroller_fencedbrokercount")))
            .does("awaitShutdown", call -> { });
    }

    private static Facade raftManager(SamsaNode node) {
        Facade log = new Facade().on("endOffset", call -> new LogOffsetMetadata(node.number("kafka_server_raft_metrics_log_end_offset")));
        Facade client = new Facade().on("leaderAndEpoch", call -> {
            int leader = (int) node.number("kafka_server_raft_metrics_current_leader");
            return new LeaderAndEpoch(leader < 0 ? OptionalInt.empty() : OptionalInt.of(leader), (int) node.number("kafka_server_raft_metrics_current_epoch"));
        });
        return new Facade().on("raftLog", call -> log).on("client", call -> client);
    }
}
