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

/** Takes their data from all ZooKeeper servers of a cluster, and recovers it as an operator does. */
public final class LostZooKeeper {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private LostZooKeeper() {}

    public static void empty(Cluster cluster) throws IOException, InterruptedException {
        Path empty = Files.createTempDirectory(cluster.directory(), "empty");
        for (ChildProcess server : cluster.zooKeepers()) {
            Files.createDirectory(empty.resolve(server.name()));
        }
        replace(cluster, empty);
    }

    /** Copies the data of all servers while they stand still. Returns a directory for {@link #replace}. */
    public static Path copy(Cluster cluster) throws IOException, InterruptedException {
        Path copy = Files.createTempDirectory(cluster.directory(), "older");
        for (ChildProcess server : cluster.zooKeepers()) {
            server.suspend();
        }
        for (ChildProcess server : cluster.zooKeepers()) {
            try (Stream<Path> files = Files.walk(cluster.directory().resolve(server.name()))) {
                for (Path file : files.toList()) {
                    Files.copy(file, copy.resolve(cluster.directory().relativize(file)));
                }
            }
        }
        for (ChildProcess server : cluster.zooKeepers()) {
            server.resume();
        }
        return copy;
    }

    /** Kills the servers, and starts each on the directory of its name in {@code other}, which is moved. */
    public static void replace(Cluster cluster, Path other) throws IOException, InterruptedException {
        for (ChildProcess server : cluster.zooKeepers()) {
            server.kill();
        }
        for (ChildProcess server : cluster.zooKeepers()) {
            Path data = cluster.directory().resolve(server.name());
            Cluster.deleteTree(data);
            Files.move(other.resolve(server.name()), data);
            server.start();
        }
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
