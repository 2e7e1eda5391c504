import org.apache.spark.sql.SparkSession;

/**
 * The revenue of each customer over all time. The topic keeps only recent orders, and the Iceberg table lacks the newest ones, so the job reads
 * the table, and adds the topic's orders after its end. Argument: the brokers. The catalog `lake` comes from Spark's settings.
 */
public class Job {
    public static void main(String[] args) throws Exception {
        var spark = SparkSession.builder().appName("lifetime revenue").getOrCreate();

        // The export continues meanwhile, so both uses of the table must see the same snapshot.
        long snapshot = spark.sql("select snapshot_id from lake.shop.orders.refs where name = 'main'").first().getLong(0);
        spark.sql("select * from lake.shop.orders version as of " + snapshot).createTempView("exported");

        spark.read().format("kafka")
            .option("kafka.bootstrap.servers", args[0])
            .option("kafka.isolation.level", "read_committed")
            .option("subscribe", "spark.orders")
            .load()
            .createTempView("topic");

        spark.sql("""
            with ends as (select _kafka_partition as partition, max(_offset) as last from exported group by _kafka_partition),
            recent as (
              select from_json(cast(value as string), 'customer string, cents long') as fields
              from topic left join ends using (partition)
              where offset > coalesce(last, -1)
            ),
            orders as (select customer, cents from exported union all select fields.* from recent)
            select customer as key, to_json(struct(count(*) as orders, sum(cents) as cents)) as value from orders group by customer""")
            .write().format("kafka")
            .option("kafka.bootstrap.servers", args[0])
            .option("topic", "spark.lifetime-revenue")
            .save();
        spark.stop();
    }
}
