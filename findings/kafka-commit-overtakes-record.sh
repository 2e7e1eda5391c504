#!/usr/bin/env bash
# Java's producer runs transactions of one record: beginTransaction, send, commitTransaction. Its I/O thread is paused for 200 ms after it has asked
# whether batches are outstanding, as a scheduler may do. Without that help it happens now and then, in ProducerPerformance with transactions of 1 ms.
#
# Expected: commitTransaction sends outstanding records before it commits, as its documentation says, whatever the timing of the threads.
# Seen, Apache Kafka 4.4.0 and its client: the thread acts on its old answer and sends EndTxn before the record. The broker has no open transaction,
# and the producer fails for good. The record is not written. A flush before the commit avoids it:
#     with flush: committed
#     without flush: InvalidTxnStateException, and the record has failed
# Needs Java 17, Maven and Python 3.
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
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
transaction.state.log.num.partitions=1
controller.quorum.voters=1@$controller
P
java -cp 'libs/*' kafka.tools.StorageTool format -t Zm9vYmFyYmF6cXV4MDEyMw -c server.properties > format.log 2>&1

cat > Commit.java <<'J'
package org.apache.kafka.clients.producer.internals;

import java.lang.reflect.Field;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;

public class Commit {
    static class Paused extends IncompleteBatches {
        @Override
        public boolean isEmpty() {
            boolean answer = super.isEmpty();
            if (answer) Utils.sleep(200);
            return answer;
        }
    }

    static Field field(Object owner, String name) throws Exception {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    static String run(String address, boolean flush) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", address, "transactional.id", "id-" + flush, "max.block.ms", 180_000);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.partitionsFor("t");
            Object accumulator = field(producer, "accumulator").get(producer);
            field(accumulator, "incomplete").set(accumulator, new Paused());
            for (int count = 0; count < 10; count++) {
                Thread.sleep(50);
                producer.beginTransaction();
                var sent = producer.send(new ProducerRecord<>("t", "value"));
                if (flush) producer.flush();
                try {
                    producer.commitTransaction();
                } catch (RuntimeException error) {
                    try {
                        return error.getClass().getSimpleName() + ", and the record is at " + sent.get();
                    } catch (ExecutionException failed) {
                        return error.getClass().getSimpleName() + ", and the record has failed";
                    }
                }
            }
            return "committed";
        }
    }

    public static void main(String[] args) throws Exception {
        System.out.println("with flush: " + run(args[0], true));
        System.out.println("without flush: " + run(args[0], false));
    }
}
J
javac -proc:none -cp 'libs/*' -d classes Commit.java
java -Xmx384m -cp 'libs/*' kafka.Kafka server.properties > kafka.log 2>&1 & broker=$!
java -cp 'classes:libs/*' org.apache.kafka.clients.producer.internals.Commit "127.0.0.1:$port" 2> client.log | tee seen
diff - seen <<'X'
with flush: committed
without flush: InvalidTxnStateException, and the record has failed
X
