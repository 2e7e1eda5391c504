package samsa;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import kafka.cluster.Partition;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeProducersResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.apache.kafka.storage.internals.log.OffsetResultHolder;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.UnifiedLog;

/** What tests do with a Partition and its UnifiedLog, through the metrics and the protocol of the node. */
record RemoteReplica(SamsaNode node, TopicPartition name) {
    Optional<Partition> partition() {
        return log().map(log -> new Facade()
            .on("log", call -> Optional.of(log))
            .on("localLogOrException", call -> log)
            .on("isLeader", call -> isLeader())
            .on("leaderLogIfLocal", call -> Optional.of(log).filter(it -> isLeader()))
            .on("leaderIdIfLocal", call -> Optional.of(node.config.nodeId()).filter(it -> isLeader()))
            .on("leaderReplicaIdOpt", call -> Optional.of(registration().leader))
            .on("getLeaderEpoch", call -> registration().leaderEpoch)
            .on("inSyncReplicaIds", call -> Replicas.toSet(registration().isr))
            .as(Partition.class));
    }

    Optional<UnifiedLog> log() {
        if (metric("logendoffset") < 0) return Optional.empty();
        return Optional.of(new Facade()
            .on("topicPartition", call -> name)
            .on("logStartOffset", call -> metric("logstartoffset"))
            .on("logEndOffset", call -> metric("logendoffset"))
            .on("size", call -> metric("size"))
            .on("numberOfSegments", call -> (int) metric("numlogsegments"))
            .on("highWatermark", call -> highWatermark())
            .on("dir", call -> directory())
            .on("parentDir", call -> directory().getParent())
            .on("producerStateManager", call -> new Facade().on("activeProducers", inner -> producers()))
            .on("fetchOffsetByTimestamp", call -> byTimestamp(call.get(0)))
            .does("appendAsLeader", call -> append(call.get(0)))
            .on("maybeIncrementLogStartOffset", call -> deleteBefore(call.get(0)))
            // Produce and DeleteRecords have done the following three.
            .on("updateHighWatermark", call -> call.get(0))
            .on("deleteOldSegments", call -> 0)
            .does("flush", call -> { })
            .as(UnifiedLog.class));
    }

    private long metric(String metric) {
        return node.number("kafka_log_log_%s{topic=\"%s\",partition=\"%d\"}".formatted(metric, name.topic(), name.partition()));
    }

    private TopicImage topic() {
        return node.metadata.image().topics().getTopic(name.topic());
    }

    private PartitionRegistration registration() {
        return topic().partitions().get(name.partition());
    }

    private boolean isLeader() {
        return node.runsBroker() && registration().leader == node.config.nodeId();
    }

    private File directory() {
        return node.config.logDirs().stream().map(path -> new File(path, name.toString())).filter(File::exists).findFirst().orElseThrow();
    }

    private <T extends AbstractResponse> T ask(AbstractRequest.Builder<?> request) throws IOException {
        T response = node.askBroker(request);
        response.errorCounts().keySet().forEach(Errors::maybeThrow);
        return response;
    }

    private long highWatermark() throws IOException {
        var from = new FetchRequest.PartitionData(topic().id(), metric("logstartoffset"), -1, 1, Optional.empty());
        FetchResponse response = ask(FetchRequest.Builder.forConsumer((short) 13, 0, 0, Map.of(name, from)));
        return response.data().responses().get(0).partitions().get(0).highWatermark();
    }

    private OffsetResultHolder byTimestamp(long timestamp) throws IOException {
        var partition = new ListOffsetsRequestData.ListOffsetsPartition().setPartitionIndex(name.partition()).setTimestamp(timestamp);
        ListOffsetsResponse response = ask(ListOffsetsRequest.Builder.forConsumer(true, IsolationLevel.READ_UNCOMMITTED)
            .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(Map.of(name, partition))));
        var found = response.topics().get(0).partitions().get(0);
        return new OffsetResultHolder(found.offset() < 0 ? Optional.empty()
            : Optional.of(new FileRecords.TimestampAndOffset(found.timestamp(), found.offset(), Optional.of(found.leaderEpoch()))));
    }

    private Map<Long, ProducerStateEntry> producers() throws IOException {
        var request = new DescribeProducersRequest.Builder(new DescribeProducersRequestData());
        request.addTopic(name.topic()).partitionIndexes().add(name.partition());
        DescribeProducersResponse response = ask(request);
        return response.data().topics().get(0).partitions().get(0).activeProducers().stream().collect(Collectors.toMap(
            state -> state.producerId(),
            state -> new Facade()
                .on("producerId", call -> state.producerId())
                .on("producerEpoch", call -> (short) state.producerEpoch())
                .on("lastSeq", call -> state.lastSequence())
                .on("currentTxnFirstOffset", call -> state.currentTxnStartOffset() < 0 ? OptionalLong.empty() : OptionalLong.of(state.currentTxnStartOffset()))
                .as(ProducerStateEntry.class)));
    }

    private void append(MemoryRecords records) throws IOException {
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(10_000);
        request.topicData().add(new ProduceRequestData.TopicProduceData().setTopicId(topic().id())
            .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setIndex(name.partition()).setRecords(records))));
        ask(ProduceRequest.builder(request));
    }

    private boolean deleteBefore(long offset) throws IOException {
        var topic = new DeleteRecordsRequestData.DeleteRecordsTopic().setName(name.topic())
            .setPartitions(List.of(new DeleteRecordsRequestData.DeleteRecordsPartition().setPartitionIndex(name.partition()).setOffset(offset)));
        ask(new DeleteRecordsRequest.Builder(new DeleteRecordsRequestData().setTimeoutMs(10_000).setTopics(List.of(topic))));
        return true;
    }
}
