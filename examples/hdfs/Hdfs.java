import java.io.File;
import java.net.URI;
import java.util.List;
import java.util.Scanner;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.server.datanode.DataNode;
import org.apache.hadoop.hdfs.server.namenode.NameNode;
import org.apache.hadoop.metrics2.lib.DefaultMetricsSystem;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.hadoop.HadoopCatalog;

/**
 * Runs a name node and a data node of Hadoop, and prints their addresses. For the line "restart" it
 * restarts the name node. For any other line it reads the table, as a Hadoop job would.
 */
public class Hdfs {
    public static void main(String[] args) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, error) -> {
            error.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        java.util.logging.LogManager.getLogManager().reset();
        // The jars lack the pages of the web servers, which only need their folders on the class path.
        for (var name : List.of("hdfs", "datanode", "static")) new File("webapps", name).mkdirs();
        DefaultMetricsSystem.setMiniClusterMode(true);
        var config = new HdfsConfiguration();
        config.set("hadoop.tmp.dir", new File("hdfs").getAbsolutePath());
        config.set("fs.defaultFS", "hdfs://127.0.0.1:0");
        config.set("dfs.namenode.http-address", "127.0.0.1:0");
        for (var key : List.of("address", "http.address", "ipc.address"))
            config.set("dfs.datanode." + key, "127.0.0.1:0");
        config.set("dfs.datanode.hostname", "127.0.0.1");
        config.set("dfs.replication", "1");
        config.set("dfs.namenode.safemode.extension", "0");
        NameNode.format(config);
        var nameNode = new NameNode(config);
        var address = "127.0.0.1:" + nameNode.getNameNodeAddress().getPort();
        var http = "127.0.0.1:" + nameNode.getHttpAddress().getPort();
        config.set("fs.defaultFS", "hdfs://" + address);
        config.set("dfs.namenode.rpc-address", address);
        config.set("dfs.namenode.http-address", http);
        DataNode.createDataNode(new String[0], new HdfsConfiguration(config));
        var files = FileSystem.get(config);
        files.mkdirs(new Path("/lake"));
        files.setOwner(new Path("/lake"), "samsa", "samsa");
        var warehouse = files.getUri() + "/lake";
        // The first request starts WebHDFS, which takes seconds.
        URI.create("http://" + http + "/webhdfs/v1/?op=LISTSTATUS").toURL().openStream().close();
        System.out.println("> " + warehouse + " http://" + http);
        for (var lines = new Scanner(System.in); lines.hasNext(); ) {
            if (lines.next().equals("restart")) {
                nameNode.stop();
                nameNode = new NameNode(config);
                System.out.println("> restarted");
                continue;
            }
            var catalog = new HadoopCatalog(files.getConf(), warehouse);
            var table = catalog.loadTable(TableIdentifier.of("shop", "orders"));
            long count = 0, cents = 0;
            try (var rows = IcebergGenerics.read(table).build()) {
                for (var row : rows) {
                    count++;
                    cents += (Long) row.getField("cents");
                }
            }
            System.out.println("> " + count + " orders with " + cents + " cents");
        }
        System.exit(0);
    }
}
