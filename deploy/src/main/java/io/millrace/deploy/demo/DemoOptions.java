package io.millrace.deploy.demo;

import io.millrace.api.terminal.UsageException;
import io.millrace.api.terminal.Within;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options of the demo. */
@Command(name = "millrace demo", header = "A three-node cluster on this machine, fed from Kafka.", description = """
        Starts ZooKeeper, a Kafka broker and the nodes as separate processes on the
        loopback interface, fills the topic 'github' with generated GitHub events, and
        runs the statements of ClickHouse's Kafka tutorial against the first node: a
        MergeTree table, a Kafka table, a materialized view between them. The topic's
        partitions spread over the nodes, every event arrives exactly once, and every
        node ends with a replica of all rows. Then it checks all that and prints what to try;
        Ctrl-C ends everything and leaves nothing behind.
        With --shards, the view writes through a Distributed table, and each node has
        the rows of its shard.
        """, footer = """

        Examples
          ./millrace demo
          ./millrace demo --shards 2 --replicas 2
          ./millrace demo --exit --nodes 5 --events 2m --partitions 12""")
public final class DemoOptions {
    private static final int MAX_NODES = 9;
    private static final int USUAL_NODES = 3;
    private static final int DEADLINE_SECONDS = 120;
    /** A rate that even a slow machine reaches. */
    private static final int EVENTS_PER_SECOND = 4_000;

    @Option(names = "--nodes", paramLabel = "N", description = "nodes of the cluster, 1 to 9 (3)")
    @Within(least = 1, most = MAX_NODES)
    private @Nullable Integer nodeCount;
    @Option(names = "--shards", paramLabel = "N", description = "shards that the nodes form")
    @Within(least = 1, most = MAX_NODES)
    private int shardCount = 1;
    @Option(names = "--replicas", paramLabel = "N", description = "nodes of each shard, in place of --nodes")
    @Within(least = 1, most = MAX_NODES)
    private @Nullable Integer replicaCount;
    @Option(names = "--events", paramLabel = "N", description = "events to ingest; 2m means two million")
    @Within(least = 1, most = 1_000_000_000)
    long eventCount = 200_000;
    @Option(names = "--partitions", paramLabel = "N", description = "partitions of the topic")
    @Within(least = 1, most = 1_000)
    int partitionCount = 5;
    @Option(names = "--seed", paramLabel = "N", description = "random seed")
    @Within(least = Long.MIN_VALUE, most = Long.MAX_VALUE)
    long seed = 1;
    @Option(names = "--exit", description = "exit when done: status 0 if every count was right, else 1")
    boolean exit;
    @Option(names = "--keep", paramLabel = "DIR", description = "keep data and logs in DIR, which must be new or empty")
    @Nullable
    Path keep;
    @Option(names = "--deadline", paramLabel = "S", description = "give up after that many seconds (120, more for many events)")
    @Within(least = 1, most = 86_400)
    private @Nullable Duration deadline;

    /** Several shards have one node each, unless more are asked for. */
    DemoShards shards() {
        int replicas = replicaCount != null ? replicaCount
                : nodeCount != null ? Math.max(1, nodeCount / shardCount) : shardCount == 1 ? USUAL_NODES : 1;
        DemoShards shards = new DemoShards(shardCount, replicas);
        if (nodeCount != null && nodeCount != shards.nodeCount()) {
            throw new UsageException("--nodes " + nodeCount + " does not fit " + shardCount + " shards of " + replicas
                    + " replicas; give only --shards and --replicas");
        }
        if (shards.nodeCount() > MAX_NODES) {
            throw new UsageException(
                    shardCount + " shards of " + replicas + " replicas are more than " + MAX_NODES + " nodes");
        }
        return shards;
    }

    /** The time limit for the whole demo. */
    Duration deadline() {
        return deadline != null ? deadline : Duration.ofSeconds(DEADLINE_SECONDS + eventCount / EVENTS_PER_SECOND);
    }

    /** The directory in which files are kept, which must be new or empty; null for a temporary directory. */
    @Nullable
    Path emptyDirectory() throws IOException {
        if (keep != null && Files.exists(keep)) {
            demandEmpty(keep);
        }
        return keep;
    }

    private static void demandEmpty(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new UsageException("--keep " + directory + " is not a directory");
        }
        try (Stream<Path> entries = Files.list(directory)) {
            if (entries.findAny().isPresent()) {
                throw new UsageException(
                        "--keep " + directory + " is not empty; name a new directory, or empty this one");
            }
        }
    }
}
