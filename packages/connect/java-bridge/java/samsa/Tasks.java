package samsa;

import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.kafka.common.utils.internals.Sanitizer;
import org.apache.kafka.connect.runtime.AbstractHerder;
import org.apache.kafka.connect.runtime.Worker;
import org.apache.kafka.connect.storage.ConfigBackingStore;

/** What Samsa needs to know of the tasks in this process. */
@Path("/samsa")
@Produces(MediaType.APPLICATION_JSON)
public final class Tasks {
    private static final String THREAD_PREFIX = "task-thread-";
    private static volatile Worker worker;
    private static volatile ConfigBackingStore configs;

    static void watch(AbstractHerder herder) throws ReflectiveOperationException {
        worker = (Worker) fieldOf(herder, "worker");
        configs = (ConfigBackingStore) fieldOf(herder, "configBackingStore");
    }

    private static Object fieldOf(AbstractHerder herder, String name)
            throws ReflectiveOperationException {
        var field = AbstractHerder.class.getDeclaredField(name);
        field.setAccessible(true);
        return field.get(herder);
    }

    /** Whether this is the thread of a task whose end the worker waits for. */
    static boolean isStopping() {
        String thread = Thread.currentThread().getName();
        return thread.startsWith(THREAD_PREFIX)
            && worker.taskIds().stream().noneMatch(id -> thread.equals(THREAD_PREFIX + id));
    }

    /**
     * Samsa calls this each second. A restarted connector restarts its tasks if a variable has
     * changed since they were configured. But Apache's worker resolves their variables for that
     * comparison only when it first needs them, and so would miss the first change.
     */
    @GET
    @Path("/probe")
    public void probe() {
        var state = configs.snapshot();
        for (String connector : state.connectors())
            try {
                state.appliedConnectorConfig(connector);
            } catch (RuntimeException unresolved) {
                // The connector reports that when it starts.
            }
    }

    /** The numbers of each task, as the type Sample of src/task/calls.ts. */
    @GET
    @Path("/metrics")
    public List<Map<String, Object>> metrics() {
        List<Map<String, Object>> samples = new ArrayList<>();
        worker.metrics().metrics().metrics().forEach((name, metric) -> {
            if (!name.tags().containsKey("task")) return;
            if (!(metric.metricValue() instanceof Number value)) return;
            samples.add(Map.of(
                "group", name.group(), "name", name.name(), "labels", name.tags(), "value", value));
        });
        for (var id : worker.taskIds()) {
            var labels = new TreeMap<>(Map.of("connector", id.connector(), "task", "" + id.task()));
            double lag = lagOf("connector-consumer-" + id);
            if (lag >= 0) samples.add(Map.of("group", "sink-task-metrics",
                "name", "sink-record-lag-max", "labels", labels, "value", lag));
        }
        return samples;
    }

    /** Apache's worker does not set this metric. -1 if the consumer has no lag of a partition. */
    private static double lagOf(String clientId) {
        var server = ManagementFactory.getPlatformMBeanServer();
        double lag = -1;
        try {
            var pattern = new ObjectName("kafka.consumer:type=consumer-fetch-manager-metrics,"
                + "topic=*,partition=*,client-id=" + Sanitizer.jmxSanitize(clientId));
            for (ObjectName partition : server.queryNames(pattern, null))
                lag = Math.max(lag, (Double) server.getAttribute(partition, "records-lag"));
        } catch (JMException revoked) {
            return -1;
        }
        return lag;
    }
}
