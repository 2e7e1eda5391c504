import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.TableEnvironment;

/** The revenue of each country in each minute, by the time of the orders. Each result is written exactly once. Argument: the brokers. */
public class Job {
    public static void main(String[] args) throws Exception {
        var flink = TableEnvironment.create(Configuration.fromMap(Map.of(
            // A checkpoint also commits the transaction of the sink, so this is the delay of the results.
            "execution.checkpointing.interval", "2s",
            "table.local-time-zone", "UTC",
            // For the Flink within this JVM. A cluster has its own settings.
            "parallelism.default", "2",
            "rest.bind-address", "127.0.0.1",
            "jobmanager.bind-host", "127.0.0.1",
            "taskmanager.bind-host", "127.0.0.1")));

        flink.executeSql("""
            create table orders (
              country string,
              amount decimal(12, 2),
              placed_at timestamp_ltz(3) metadata from 'timestamp',
              watermark for placed_at as placed_at - interval '5' second
            ) with (
              'connector' = 'kafka',
              'topic' = 'flink.orders',
              'properties.bootstrap.servers' = '%s',
              'properties.isolation.level' = 'read_committed',
              'scan.startup.mode' = 'earliest-offset',
              'format' = 'json'
            )""".formatted(args[0]));

        // The default timeout of the transactions is one hour, and brokers allow 15 minutes.
        flink.executeSql("""
            create table revenue (starts_at timestamp(3), country string, orders bigint, amount decimal(38, 2)) with (
              'connector' = 'kafka',
              'topic' = 'flink.revenue',
              'properties.bootstrap.servers' = '%s',
              'properties.transaction.timeout.ms' = '600000',
              'sink.delivery-guarantee' = 'exactly-once',
              'sink.transactional-id-prefix' = 'flink.revenue',
              'format' = 'json'
            )""".formatted(args[0]));

        flink.executeSql("""
            insert into revenue
            select window_start, country, count(*), sum(amount)
            from table(tumble(table orders, descriptor(placed_at), interval '1' minute))
            group by window_start, window_end, country""").await();
    }
}
