package io.millrace.clustertests.mirror;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A cluster of three nodes. The first shard has two replicas, and the second has one. */
final class TwoShards {
    private TwoShards() {}

    static Cluster.Spec spec(String name) {
        return new Cluster.Spec(name, 2, 4_000, 6_000, new Cluster.Faulty(false, 1, 1, ""));
    }

    /** Returns the nodes. The last one is that of the second shard. */
    static List<Node> start(Cluster cluster) throws IOException, InterruptedException {
        cluster.startAll();
        Node second = cluster.spares().getFirst();
        Path config = second.directory().resolve("config.yaml");
        Files.writeString(config, Files.readString(config).replace("shard: \"01\"", "shard: \"02\""));
        second.process().start();
        second.awaitReady(Cluster.START_TIMEOUT);
        List<Node> nodes = Stream.concat(cluster.nodes().stream(), Stream.of(second)).toList();
        for (Node node : nodes) {
            Await.until(node.name() + " knows both shards", Programs.TIMEOUT,
                    () -> node.sql().number("SELECT uniqExact(shard_num) FROM system.clusters") == 2);
        }
        return nodes;
    }
}
