package samsa;

import java.io.File;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.server.HostedPartition;

/** What tests do with a BrokerServer, for a node in another process. */
final class RemoteBroker {
    private RemoteBroker() { }

    static Facade of(SamsaNode node) {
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
            .on("isShutdown", call -> !node.runsBroker())
            .on("brokerState", call -> node.runsBroker() ? BrokerState.fromValue((byte) node.number("kafka_server_kafkaserver_brokerstate")) : BrokerState.NOT_RUNNING)
            .on("lifecycleManager", call -> new Facade().on("brokerEpoch", inner -> node.metadata.image().cluster().broker(node.config.nodeId()).epoch()))
            .on("dataPlaneRequestProcessor", call -> apis)
            .on("groupCoordinator", call -> groups)
            .on("replicaManager", call -> replicaManager(node))
            .on("logManager", call -> logManager(node));
    }

    private static Facade replicaManager(SamsaNode node) {
        return new Facade()
            .on("logManager", call -> logManager(node))
            .on("metadataCache", call -> node.metadata.cache())
            .on("onlinePartition", call -> new RemoteReplica(node, call.get(0)).partition())
            .on("getPartition", call -> new RemoteReplica(node, call.get(0)).partition().<Object>map(HostedPartition.Online::new).orElse(new HostedPartition.None<>()))
            .on("getPartitionOrException", call -> new RemoteReplica(node, call.get(0)).partition().orElseThrow())
            .on("getLog localLog", call -> new RemoteReplica(node, call.get(0)).log())
            .on("localLogOrException", call -> new RemoteReplica(node, call.get(0)).log().orElseThrow());
    }

    private static Facade logManager(SamsaNode node) {
        return new Facade()
            .on("getLog", call -> {
                if (call.arguments().length > 1 && call.<Boolean>get(1)) throw Facade.inside("a future log");
                return new RemoteReplica(node, call.get(0)).log();
            })
            .on("getOrCreateLog", call -> new RemoteReplica(node, call.get(0)).log().orElseThrow())
            .on("liveLogDirs logDirs", call -> node.config.logDirs().stream().map(File::new).toList());
    }
}
