package samsa;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.server.HostedPartition;

/** What tests do with a BrokerServer, for a node in another process. */
final class RemoteBroker {
    private RemoteBroker() { }

    static Facade of(SamsaNode node) throws ReflectiveOperationException {
        RemoteServer.mirrorMeter("kafka.server", "BrokerTopicMetrics", "InvalidMessageCrcRecords");
        RemoteSecurity.mirrorExpiredConnections(node);
        Facade apis = RemoteServer.of(node)
            .on("brokerId", call -> node.config.nodeId())
            .on("isConsumerGroupProtocolEnabled", call -> node.metadata.image().features().finalizedVersions().containsKey("group.version")
                && node.config.getList("group.coordinator.rebalance.protocols").contains("consumer"));
        Facade groups = new Facade().on("groupMetadataTopicConfigs", call -> Utils.mkProperties(Map.of(
            "cleanup.policy", "compact", "compression.type", "producer", "segment.bytes", node.config.getInt("offsets.topic.segment.bytes").toString())));
        return RemoteServer.of(node)
            .does("startup", call -> node.startBroker())
            .does("shutdown", call -> node.stopBroker())
            .on("config", call -> node.properties.current(node.call("changedProperties")))
            .on("isShutdown", call -> !node.runsBroker())
            .on("brokerState", call -> state(node))
            .on("logDirFailureChannel", call -> new Facade()
                .on("hasOfflineLogDir", inner -> isOffline(node, inner.get(0)))
                .does("maybeAddOfflineLogDir", inner -> breakDirectory(node, inner.get(0))))
            .on("lifecycleManager", call -> new Facade().on("brokerEpoch", inner -> node.metadata.image().cluster().broker(node.config.nodeId()).epoch()))
            .on("dataPlaneRequestProcessor", call -> apis)
            .on("groupCoordinator", call -> groups)
            .on("replicaManager", call -> replicaManager(node))
            .on("logManager", call -> logManager(node));
    }

    private static BrokerState state(SamsaNode node) {
        // Kafka keeps this state after a shutdown.
        if (node.state().equals("stopped")) return BrokerState.SHUTTING_DOWN;
        if (!node.runsBroker() && !node.state().equals("failed")) return BrokerState.NOT_RUNNING;
        return BrokerState.fromValue((byte) node.number("kafka_server_kafkaserver_brokerstate"));
    }

    private static boolean isOffline(SamsaNode node, String directory) {
        return node.call("isOffline", directory).asBoolean();
    }

    /** Replaces a log directory with a file, and waits until the node has noticed it. */
    private static void breakDirectory(SamsaNode node, String directory) throws Exception {
        Utils.delete(new File(directory));
        Files.createFile(Path.of(directory));
        node.call("checkpoint");
        node.await(() -> isOffline(node, directory));
    }

    private static Facade replicaManager(SamsaNode node) {
        return new Facade()
            .on("logManager", call -> logManager(node))
            .on("metadataCache", call -> node.metadata.cache())
            .does("checkpointHighWatermarks", call -> node.call("checkpoint"))
            .does("handleLogDirFailure", call -> breakDirectory(node, call.get(0)))
            .on("getLogEndOffsetLag", call -> Math.max(0, new RemoteReplica(node, call.get(0)).log().orElseThrow().highWatermark() - call.<Long>get(1)))
            .on("onlinePartition", call -> new RemoteReplica(node, call.get(0)).partition())
            .on("getPartition", call -> new RemoteReplica(node, call.get(0)).partition().<Object>map(HostedPartition.Online::new).orElse(new HostedPartition.None<>()))
            .on("getPartitionOrException", call -> new RemoteReplica(node, call.get(0)).partition().orElseThrow())
            .on("getLog localLog", call -> new RemoteReplica(node, call.get(0)).log())
            .on("localLogOrException", call -> new RemoteReplica(node, call.get(0)).log().orElseThrow());
    }

    private static Facade logManager(SamsaNode node) {
        return new Facade()
            .on("getLog", call -> {
                RemoteReplica replica = new RemoteReplica(node, call.get(0));
                return call.arguments().length > 1 && call.<Boolean>get(1) ? replica.futureLog() : replica.log();
            })
            .on("producerStateManagerConfig", call -> new Facade().on("producerIdExpirationMs", inner ->
                node.call("changedProperties").path("producer.id.expiration.ms").asInt(node.config.getInt("producer.id.expiration.ms"))))
            .on("isLogDirOnline", call -> !isOffline(node, call.get(0)))
            .on("cleaner", call -> new Facade().on("awaitCleaned", inner -> new RemoteReplica(node, inner.get(0)).awaitCleaned(inner.get(1))))
            .on("getOrCreateLog", call -> new RemoteReplica(node, call.get(0)).log().orElseThrow())
            .on("liveLogDirs logDirs", call -> node.config.logDirs().stream().map(File::new).toList());
    }
}
