package io.millrace.clustertests.series;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.ChildProcess;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/** Takes its data from the only ZooKeeper server of a cluster, and recovers it as an operator does. */
public final class LostZooKeeper {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private LostZooKeeper() {}

    public static Path data(Cluster cluster) {
        return cluster.directory().resolve(cluster.zooKeeper().name());
    }

    public static void empty(Cluster cluster) throws IOException, InterruptedException {
        replace(cluster, Files.createTempDirectory(cluster.directory(), "empty"));
    }

    /** Kills the server, and starts it on the other directory, which is moved. */
    public static void replace(Cluster cluster, Path other) throws IOException, InterruptedException {
        cluster.zooKeeper().kill();
        Cluster.deleteTree(data(cluster));
        Files.move(other, data(cluster));
        cluster.zooKeeper().start();
        cluster.awaitZooKeeper();
    }

    /** One node is enough for the operator to notice. */
    public static void awaitRescueMode(Cluster cluster) throws InterruptedException {
        Node first = cluster.nodes().getFirst();
        Await.until(first + " is in rescue mode", TIMEOUT,
                () -> first.sql()
                        .within(Duration.ofSeconds(3))
                        .run("SELECT message FROM system.warnings")
                        .contains("rescue mode"),
                () -> first.explain(20));
    }

    public static void recover(Cluster cluster, String... options) throws IOException, InterruptedException {
        awaitRescueMode(cluster);
        ChildProcess command = cluster
                .admin(Stream.concat(Stream.of("recover", "--apply"), Stream.of(options)).toArray(String[]::new));
        assertThat(command.awaitExit(TIMEOUT)).as(command.tail(60)).isZero();
    }
}
