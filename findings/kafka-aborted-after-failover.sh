#!/usr/bin/env bash
# A follower of Apache Kafka copies the transactions of two producers in one fetch, and later becomes the leader.
#
# Expected: a consumer with read_committed gets the same records from either replica.
# Seen, Apache Kafka 4.4.0: from the former follower it also gets records of an aborted transaction. The follower's index entry for the abort
# before that transaction has a last stable offset from later in the same fetch, so the search for aborts ends there. It shows in a read that ends
# before that offset, here by max.partition.fetch.bytes. The brokers have their default settings.
#     from the first leader: [committed]
#     from the former follower: [aborted, committed]
# Needs Java 17, Maven and Python 3.
set -euo pipefail
work=$(mktemp -d)
pids=
trap 'for pid in $pids; do kill -9 "$pid" 2>/dev/null || true; wait "$pid" 2>/dev/null || true; done; rm -rf "$work"' EXIT
cd "$work"
echo "<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version><dependencies><dependency>
<groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>4.4.0</version></dependency></dependencies></project>" > pom.xml
mvn -q -B dependency:copy-dependencies -DoutputDirectory=libs

free_port() { python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'; }
address=127.0.0.1:$(free_port)
controller=127.0.0.1:$(free_port)
start() {
  cat > "$1.properties" <<P
node.id=$1
process.roles=$2
listeners=$3
log.dirs=$work/data-$1
controller.listener.names=CONTROLLER
controller.quorum.voters=1@$controller
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
transaction.state.log.num.partitions=1
P
  java -cp 'libs/*' kafka.tools.StorageTool format -t Zm9vYmFyYmF6cXV4MDEyMw -c "$1.properties" > format.log 2>&1
  java -Xmx384m -cp 'libs/*' kafka.Kafka "$1.properties" > "$1.log" 2>&1 &
  pids="$pids $!"
}
start 1 broker,controller "PLAINTEXT://$address,CONTROLLER://$controller"
start 2 broker "PLAINTEXT://127.0.0.1:$(free_port)"

cat > Failover.java <<'J'
import java.time.Duration;
import java.util.*;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

public class Failover {
  static final TopicPartition PARTITION = new TopicPartition("t", 0);
  static String address;

  static void await(Callable<Boolean> condition) throws Exception {
    for (int attempt = 0; attempt < 900; attempt++, Thread.sleep(200)) {
      try { if (condition.call()) return; } catch (java.util.concurrent.ExecutionException notYet) {}
    }
    throw new IllegalStateException("timed out");
  }

  static Producer<String, String> producer(String id) {
    Map<String, Object> settings = Map.of("bootstrap.servers", address, "transactional.id", id, "max.block.ms", "300000");
    var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  static void begin(Producer<String, String> producer, String key, int batches) throws Exception {
    producer.beginTransaction();
    for (int count = 0; count < batches; count++) producer.send(new ProducerRecord<>("t", key, "x".repeat(10_000))).get();
  }

  static Set<String> keys() throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", address, "isolation.level", "read_committed",
        "auto.offset.reset", "earliest", "max.partition.fetch.bytes", "32768");
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(PARTITION));
      var keys = new LinkedHashSet<String>();
      await(() -> {
        consumer.poll(Duration.ofMillis(200)).forEach(record -> keys.add(record.key()));
        return keys.contains("committed");
      });
      return keys;
    }
  }

  public static void main(String[] args) throws Exception {
    address = args[0];
    var admin = Admin.create(Map.of("bootstrap.servers", address, "default.api.timeout.ms", "300000"));
    await(() -> admin.describeCluster().nodes().get().size() == 2);
    admin.createTopics(List.of(new NewTopic("t", Map.of(0, List.of(1))))).all().get();
    var first = producer("first");
    var second = producer("second");
    for (int batches : List.of(1, 10)) {
      begin(first, "aborted", batches);
      first.abortTransaction();
    }
    begin(second, "committed", 1);
    second.commitTransaction();
    System.out.println("from the first leader: " + keys());

    admin.alterPartitionReassignments(Map.of(PARTITION, Optional.of(new NewPartitionReassignment(List.of(2))))).all().get();
    await(() -> {
      var leader = admin.describeTopics(List.of("t")).allTopicNames().get().get("t").partitions().get(0).leader();
      return leader != null && leader.id() == 2;
    });
    System.out.println("from the former follower: " + keys());
    System.exit(0);
  }
}
J
timeout 600 java -cp 'libs/*' Failover.java "$address" > seen 2> errors || { cat errors; exit 1; }
cat seen
diff - seen <<'X'
from the first leader: [committed]
from the former follower: [aborted, committed]
X
