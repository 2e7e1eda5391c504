#!/usr/bin/env bash
# Java's share consumer reads 10 records at a time from a partition with a backlog of 3,000 batches. The script counts the broker's read calls
# (syscr in /proc/PID/io) for each fetch, with the default fetch.max.bytes of 50 MiB and with 16 KiB.
#
# Expected: the work for a fetch depends on what it delivers, and not on the backlog behind that.
# Seen, Apache Kafka 4.4.0: SharePartition.acquire looks for the last batch within fetch.max.bytes, and reads the header of every batch on the way.
# With batches of 16 KiB that takes 5 ms of CPU for each fetch, and a group is ten times slower than with a small limit:
#     fetch.max.bytes=52428800: more than 2000 reads for each fetch
#     fetch.max.bytes=16384: fewer than 200 reads for each fetch
# Needs Linux, Java 17, Maven and Python 3.
set -euo pipefail
work=$(mktemp -d)
broker=
stop() { kill -9 "$broker" 2>/dev/null || true; wait "$broker" 2>/dev/null || true; }
trap '[ -z "$broker" ] || stop; rm -rf "$work"' EXIT
cd "$work"
echo "<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version><dependencies>
<dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>4.4.0</version></dependency>
</dependencies></project>" > pom.xml
mvn -q -B dependency:copy-dependencies -DoutputDirectory=libs

free_port() { python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'; }
port=$(free_port)
controller=127.0.0.1:$(free_port)
cat > server.properties <<P
node.id=1
process.roles=broker,controller
listeners=PLAINTEXT://127.0.0.1:$port,CONTROLLER://$controller
log.dirs=$work/data
controller.listener.names=CONTROLLER
offsets.topic.replication.factor=1
offsets.topic.num.partitions=1
share.coordinator.state.topic.replication.factor=1
share.coordinator.state.topic.min.isr=1
share.coordinator.state.topic.num.partitions=1
controller.quorum.voters=1@$controller
P
java -cp 'libs/*' kafka.tools.StorageTool format -t Zm9vYmFyYmF6cXV4MDEyMw -c server.properties > format.log 2>&1

cat > Share.java <<'J'
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.*;

public class Share {
    static long reads(String pid) throws Exception {
        return Long.parseLong(Files.readString(Path.of("/proc", pid, "io")).split("syscr: ")[1].split("\n")[0]);
    }

    static void fetch(KafkaShareConsumer<?, ?> consumer, int times) {
        for (int polls = 0; times > 0; polls++) {
            if (polls > 300) throw new IllegalStateException("no records");
            if (!consumer.poll(Duration.ofSeconds(1)).isEmpty()) times--;
        }
    }

    public static void main(String[] args) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", args[0], "batch.size", 1200, "max.block.ms", 180_000);
        try (var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int count = 0; count < 30_000; count++) producer.send(new ProducerRecord<>("t", new byte[100]));
        }
        for (int maxBytes : List.of(52_428_800, 16_384)) {
            String group = "group-" + maxBytes;
            try (var admin = Admin.create(config)) {
                var earliest = new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
                admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), List.of(earliest))).all().get();
            }
            Map<String, Object> own = Map.of("bootstrap.servers", args[0], "group.id", group, "max.poll.records", 10, "fetch.max.bytes", maxBytes);
            try (var consumer = new KafkaShareConsumer<>(own, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                consumer.subscribe(List.of("t"));
                fetch(consumer, 10);
                long before = reads(args[1]);
                fetch(consumer, 50);
                long each = (reads(args[1]) - before) / 50;
                String amount = each > 2000 ? "more than 2000" : each < 200 ? "fewer than 200" : "" + each;
                System.out.println("fetch.max.bytes=" + maxBytes + ": " + amount + " reads for each fetch");
            }
        }
    }
}
J
java -Xmx384m -cp 'libs/*' kafka.Kafka server.properties > kafka.log 2>&1 & broker=$!
java -cp 'libs/*' Share.java "127.0.0.1:$port" "$broker" 2> client.log | tee seen
diff - seen <<'X'
fetch.max.bytes=52428800: more than 2000 reads for each fetch
fetch.max.bytes=16384: fewer than 200 reads for each fetch
X
