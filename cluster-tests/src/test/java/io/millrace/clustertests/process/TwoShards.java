package io.millrace.clustertests.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A cluster of three nodes. The first shard has two replicas, and the second has one. */
public final class TwoShards {
    private TwoShards() {}

    public static Cluster.Spec spec(String name) {
        return spec(name, "");
    }

    /** @param nodeYaml more keys for the configuration of each node */
    public static Cluster.Spec spec(String name, String nodeYaml) {
        return new Cluster.Spec(name, 2, 4_000, 6_000, new Cluster.Faulty(false, 1, 1, nodeYaml));
    }

    /** Returns the nodes. The last one is that of the second shard. */
    public static List<Node> start(Cluster cluster) throws IOException, InterruptedException {
        cluster.startAll();
        Node second = cluster.spares().getFirst();
        Path config = second.directory().resolve("config.yaml");
        Files.writeString(config, Files.readString(config).replace("shard: \"01\"", "shard: \"02\""));
        second.process().start();
        second.awaitReady(Cluster.START_TIMEOUT);
        List<Node> nodes = Stream.concat(cluster.nodes().stream(), Stream.of(second)).toList();
        for (Node node : nodes) {
            Await.until(node.name() + " knows both shards", Cluster.START_TIMEOUT,
                    () -> node.sql().number("SELECT uniqExact(shard_num) FROM system.clusters") == 2);
        }
        return nodes;
    }
}
