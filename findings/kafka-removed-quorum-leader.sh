#!/usr/bin/env bash
# The leader of Apache Kafka's metadata quorum is removed through a broker, and the other controller takes over. The removed one keeps running.
#
# Expected: the broker forwards the next change of the voters to the new leader, as it does with other requests.
# Seen, Apache Kafka 4.4.0: it keeps forwarding to the old leader, and Java's admin client does not retry the error. The broker only finds the new
# leader through a request of another kind, such as the creation of a topic:
#     20 s after the election: NotLeaderOrFollowerException
#     after a topic was created: added
# Needs Java 17, Maven and Python 3.
set -euo pipefail
work=$(mktemp -d)
pids=
trap 'for pid in $pids; do kill -9 "$pid" 2>/dev/null || true; wait "$pid" 2>/dev/null || true; done; rm -rf "$work"' EXIT
cd "$work"
echo "<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version><dependencies>
<dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>4.4.0</version></dependency></dependencies></project>" > pom.xml
mvn -q -B dependency:copy-dependencies -DoutputDirectory=libs

java=(java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx384m -cp 'libs/*')
free_port() { python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'; }
broker=127.0.0.1:$(free_port)
first=127.0.0.1:$(free_port)
second=127.0.0.1:$(free_port)
start() {
  cat > "$1.properties" <<P
node.id=$1
process.roles=$2
listeners=$3
advertised.listeners=$3
log.dirs=$work/data-$1
controller.listener.names=CONTROLLER
controller.quorum.bootstrap.servers=$first,$second
controller.quorum.fetch.timeout.ms=10000
P
  "${java[@]}" kafka.tools.StorageTool format -t Zm9vYmFyYmF6cXV4MDEyMw -c "$1.properties" \
    -I "1@$first:AQEBAQEBAQEBAQEBAQEBAQ,2@$second:AgICAgICAgICAgICAgICAg" > format.log 2>&1
  "${java[@]}" kafka.Kafka "$1.properties" > "$1.log" 2>&1 &
  pids="$pids $!"
}
start 1 broker,controller "PLAINTEXT://$broker,CONTROLLER://$first"
start 2 controller "CONTROLLER://$second"

cat > Voters.java <<'J'
import java.util.*;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.*;

public class Voters {
  static String add(Admin admin, QuorumInfo.ReplicaState voter, String address) throws Exception {
    var endpoint = new RaftVoterEndpoint("CONTROLLER", "127.0.0.1", Integer.parseInt(address.split(":")[1]));
    try {
      admin.addRaftVoter(voter.replicaId(), voter.replicaDirectoryId(), Set.of(endpoint)).all().get();
      return "added";
    } catch (ExecutionException error) {
      return error.getCause().getClass().getSimpleName();
    }
  }

  public static void main(String[] args) throws Exception {
    var admin = Admin.create(Map.of("bootstrap.servers", args[0], "default.api.timeout.ms", "300000"));
    var quorum = admin.describeMetadataQuorum().quorumInfo().get();
    var old = quorum.voters().stream().filter(voter -> voter.replicaId() == quorum.leaderId()).findFirst().get();
    admin.removeRaftVoter(old.replicaId(), old.replicaDirectoryId()).all().get();
    var other = Admin.create(Map.of("bootstrap.controllers", args[3 - old.replicaId()], "default.api.timeout.ms", "300000"));
    Thread.sleep(15_000);
    if (other.describeMetadataQuorum().quorumInfo().get().leaderId() == old.replicaId()) throw new IllegalStateException("no election");
    Thread.sleep(20_000);
    System.out.println("20 s after the election: " + add(admin, old, args[old.replicaId()]));
    admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
    System.out.println("after a topic was created: " + add(admin, old, args[old.replicaId()]));
    System.exit(0);
  }
}
J
timeout 600 "${java[@]}" Voters.java "$broker" "$first" "$second" > seen 2> errors || { cat seen errors; exit 1; }
cat seen
diff - seen <<'X'
20 s after the election: NotLeaderOrFollowerException
after a topic was created: added
X
