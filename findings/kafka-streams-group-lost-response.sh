#!/usr/bin/env bash
# A member of a streams group (KIP-1071) repeats a heartbeat, as it does when the response was lost with its connection.
#
# Expected: the second response has the new assignment again, as the response to a full heartbeat of a consumer group does (KIP-848).
# Seen, Apache Kafka 4.4.0: the coordinator accepts the old epoch and returns the new one, but no tasks. The member cannot learn them from it.
#     first: error 0, epoch 4, tasks [0, 1]
#     repeated: error 0, epoch 4, tasks not sent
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
group.streams.initial.rebalance.delay.ms=0
group.streams.assignment.interval.ms=0
P
cat > Repeat.java <<'J'
import java.io.*;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.*;
import org.apache.kafka.common.requests.*;

public class Repeat {
  static int port;

  static StreamsGroupHeartbeatResponseData beat(String member, int epoch) throws IOException {
    var data = new StreamsGroupHeartbeatRequestData().setGroupId("app").setMemberId(member).setProcessId(member).setMemberEpoch(epoch)
        .setRebalanceTimeoutMs(60000).setActiveTasks(List.of()).setStandbyTasks(List.of()).setWarmupTasks(List.of());
    if (epoch == 0) data.setTopology(new Topology().setSubtopologies(List.of(new Subtopology().setSubtopologyId("0").setSourceTopics(List.of("t")))));
    var request = new StreamsGroupHeartbeatRequest(data, (short) 1);
    var header = new RequestHeader(request.apiKey(), request.version(), "client", 1);
    var bytes = request.serializeWithHeader(header);
    try (var socket = new Socket("127.0.0.1", port)) {
      socket.getOutputStream().write(ByteBuffer.allocate(4 + bytes.remaining()).putInt(bytes.remaining()).put(bytes).array());
      var in = new DataInputStream(socket.getInputStream());
      return (StreamsGroupHeartbeatResponseData) AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header).data();
    }
  }

  public static void main(String[] args) throws Exception {
    port = Integer.parseInt(args[0].split(":")[1]);
    var admin = Admin.create(Map.of("bootstrap.servers", args[0], "default.api.timeout.ms", "300000"));
    admin.createTopics(List.of(new NewTopic("t", 2, (short) 1))).all().get();
    admin.listConsumerGroupOffsets("app").all().get();
    beat("a", 0);
    int epoch = beat("b", 0).memberEpoch();
    beat("a", -1);
    for (var attempt : List.of("first", "repeated")) {
      var response = beat("b", epoch);
      var tasks = response.activeTasks() == null ? "not sent" : response.activeTasks().get(0).partitions();
      System.out.println(attempt + ": error " + response.errorCode() + ", epoch " + response.memberEpoch() + ", tasks " + tasks);
    }
    System.exit(0);
  }
}
J

java=(java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx512m -cp 'libs/*')
"${java[@]}" kafka.tools.StorageTool format -t Zm9vYmFyYmF6cXV4MDEyMw -c server.properties > format.log
"${java[@]}" kafka.Kafka server.properties > broker.log 2>&1 &
broker=$!
"${java[@]}" Repeat.java "$address" | tee seen
diff seen - <<'T'
first: error 0, epoch 4, tasks [0, 1]
repeated: error 0, epoch 4, tasks not sent
T
