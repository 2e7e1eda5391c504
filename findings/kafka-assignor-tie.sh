#!/usr/bin/env bash
# A consumer group (KIP-848) of Apache Kafka whose two members prefer different assignors, as in the middle of a rolling change of group.remote.assignor.
#
# Expected: the broker picks one assignor, and the group epoch stands still once both members have joined.
# Seen, Apache Kafka 4.4.0: the epoch keeps rising for as long as the tie lasts, although no member changes. The coordinator compares the preferred
# assignor before and after each heartbeat, and breaks the tie differently in the two places:
#     uniform and uniform: the epoch stands still
#     uniform and range: the epoch keeps rising
# Needs Java 17, Maven and Python 3.
set -euo pipefail
work=$(mktemp -d)
broker=
trap '[ -z "$broker" ] || { kill -9 "$broker"; wait "$broker" 2>/dev/null || true; }; rm -rf "$work"' EXIT
cd "$work"
artifact() { echo "<dependency><groupId>org.apache.kafka</groupId><artifactId>$1</artifactId><version>4.4.0</version></dependency>"; }
echo "<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version>
<dependencies>$(artifact kafka_2.13)</dependencies></project>" > pom.xml
mvn -q -B dependency:copy-dependencies -DoutputDirectory=libs

free_port() { python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'; }
address=127.0.0.1:$(free_port)
controller=127.0.0.1:$(free_port)
cat > server.properties <<P
process.roles=broker,controller
node.id=1
log.dirs=$work/data
listeners=PLAINTEXT://$address,CONTROLLER://$controller
controller.listener.names=CONTROLLER
controller.quorum.voters=1@$controller
offsets.topic.replication.factor=1
offsets.topic.num.partitions=1
group.consumer.min.heartbeat.interval.ms=200
group.consumer.heartbeat.interval.ms=200
P
cat > Tie.java <<'J'
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

public class Tie {
  public static void main(String[] args) throws Exception {
    var admin = Admin.create(Map.of("bootstrap.servers", args[0], "default.api.timeout.ms", "300000"));
    admin.createTopics(List.of(new NewTopic("t", 4, (short) 1))).all().get();
    for (var second : List.of("uniform", "range")) {
      var members = new ArrayList<KafkaConsumer<String, String>>();
      for (var assignor : List.of("uniform", second)) {
        Map<String, Object> config = Map.of("bootstrap.servers", args[0], "group.id", second, "group.protocol", "consumer", "group.remote.assignor", assignor);
        var member = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        member.subscribe(List.of("t"));
        members.add(member);
        for (int i = 0; i < 600 && member.assignment().isEmpty(); i++) members.forEach(each -> each.poll(Duration.ofMillis(50)));
      }
      var epochs = new int[2];
      for (int look = 0; look < 2; look++) {
        for (int i = 0; i < 30; i++) members.forEach(each -> each.poll(Duration.ofMillis(50)));
        epochs[look] = admin.describeConsumerGroups(List.of(second)).all().get().get(second).groupEpoch().get();
      }
      System.out.println("uniform and " + second + ": the epoch " + (epochs[1] > epochs[0] ? "keeps rising" : "stands still"));
    }
    System.exit(0);
  }
}
J

java=(java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx512m -cp 'libs/*')
"${java[@]}" kafka.tools.StorageTool format -t Zm9vYmFyYmF6cXV4MDEyMw -c server.properties > format.log
"${java[@]}" kafka.Kafka server.properties > broker.log 2>&1 &
broker=$!
"${java[@]}" Tie.java "$address" | tee seen
grep -qx 'uniform and uniform: the epoch stands still' seen && grep -qx 'uniform and range: the epoch keeps rising' seen
