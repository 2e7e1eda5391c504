#!/usr/bin/env bash
# A transaction of Apache Kafka commits while the broker of its partition restarts. The next transaction of the same producer aborts.
#
# Expected: the coordinator writes the commit marker when the partition has a leader again, so consumers read the first record.
# Seen, Apache Kafka 4.4.0: commitTransaction returns, and the record is lost. The coordinator takes a partition without a leader for a deleted
# one and writes no marker there, so the next marker of the producer also decides the first record:
#     without a restart: [committed, last]
#     with a restart: [last]
# Needs Java 17, Maven and Python 3.
set -euo pipefail
work=$(mktemp -d)
first= second=
trap 'for pid in $first $second; do kill -9 "$pid" 2>/dev/null || true; wait "$pid" 2>/dev/null || true; done; rm -rf "$work"' EXIT
cd "$work"
artifact() { echo "<dependency><groupId>org.apache.kafka</groupId><artifactId>$1</artifactId><version>4.4.0</version></dependency>"; }
echo "<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version>
<dependencies>$(artifact kafka_2.13)</dependencies></project>" > pom.xml
mvn -q -B dependency:copy-dependencies -DoutputDirectory=libs

free_port() { python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'; }
address=127.0.0.1:$(free_port)
controller=127.0.0.1:$(free_port)
format() {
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
}
format 1 broker,controller "PLAINTEXT://$address,CONTROLLER://$controller"
format 2 broker "PLAINTEXT://127.0.0.1:$(free_port)"

cat > Commit.java <<'J'
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

public class Commit {
  static void await(Callable<Boolean> condition) throws Exception {
    for (int attempt = 0; attempt < 900; attempt++, Thread.sleep(200)) {
      try { if (condition.call()) return; } catch (java.util.concurrent.ExecutionException notYet) {}
    }
    throw new IllegalStateException("timed out");
  }

  static void ask(String step) throws Exception { Files.createFile(Path.of(step)); }

  public static void main(String[] args) throws Exception {
    var admin = Admin.create(Map.of("bootstrap.servers", args[0], "default.api.timeout.ms", "300000"));
    Map<String, Object> writing = Map.of("bootstrap.servers", args[0], "transactional.id", "t", "transaction.timeout.ms", "600000", "max.block.ms", "300000");
    var producer = new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer());
    // The coordinator is on the first node, because the second one starts later.
    producer.initTransactions();
    ask("start");
    await(() -> admin.describeCluster().nodes().get().size() == 2);
    for (var topic : List.of("without", "with")) {
      admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(2))))).all().get();
      Callable<Boolean> hasLeader = () -> admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().get(0).leader() != null;
      await(hasLeader);
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, "committed")).get();
      if (topic.equals("with")) {
        ask("stop");
        await(() -> !hasLeader.call());
      }
      producer.commitTransaction();
      if (topic.equals("with")) {
        ask("restart");
        await(hasLeader);
      }
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, "aborted")).get();
      producer.abortTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, "last")).get();
      producer.commitTransaction();

      Map<String, Object> reading = Map.of("bootstrap.servers", args[0], "isolation.level", "read_committed", "auto.offset.reset", "earliest");
      var consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer());
      consumer.assign(List.of(new TopicPartition(topic, 0)));
      var values = new ArrayList<String>();
      await(() -> {
        consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
        return values.contains("last");
      });
      consumer.close();
      System.out.println(topic + " a restart: " + values);
    }
    System.exit(0);
  }
}
J
node() { exec java -Xmx384m -cp 'libs/*' kafka.Kafka "$1.properties" >> "$1.log" 2>&1; }
asked() { for _ in $(seq 1500); do [ -e "$1" ] && return; sleep 0.2; done; return 1; }
node 1 & first=$!
timeout 600 java -cp 'libs/*' Commit.java "$address" > seen 2> errors & client=$!
first="$first $client"
asked start; node 2 & second=$!
asked stop; kill "$second"; wait "$second" || true
asked restart; node 2 & second=$!
wait "$client" || { cat errors; exit 1; }
cat seen
diff - seen <<'X'
without a restart: [committed, last]
with a restart: [last]
X
