package io.millrace.jmh.cluster;

import io.millrace.api.terminal.Within;
import io.millrace.jmh.measure.HeapSize;
import io.millrace.jmh.measure.JsonObject;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.workload.Workload;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What to produce, and to what. */
@Command(name = "./jmh/run latency", description = """
        Starts a Kafka broker, a ZooKeeper and nodes, produces messages at a steady rate,
        polls the row count of every node, and prints how long each
        message took from the producer until it was visible on the node that ingested it,
        and on all nodes. The topic has one partition, in which rows become visible in the
        order of production, so a count identifies them. It warns if the producer did not
        hold its rate.
        """)
final class LatencyOptions {
    @Option(names = "--events", paramLabel = "KIND", description = Workload.HELP)
    Workload workload = Workload.GITHUB;
    @Option(names = "--rate", paramLabel = "N", description = "messages a second")
    @Within(least = 1, most = 1_000_000)
    int ratePerSecond = 100;
    @Option(names = "--seconds", paramLabel = "N", description = "of each round")
    @Within(least = 1, most = 3600)
    int seconds = 20;
    @Option(names = "--rounds", paramLabel = "N", description = "measured rounds")
    @Within(least = 1, most = 100)
    int rounds = 3;
    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "before the first round, at the same rate, not measured")
    @Within(least = 0, most = 3600)
    int warmUpSeconds = 30;
    @Option(names = "--nodes", paramLabel = "N", description = "of the cluster")
    @Within(least = 1, most = 20)
    int nodeCount = 2;
    @Option(names = "--flush", paramLabel = "MS", description = "kafka_flush_interval_ms; 0 leaves the default, which flushes early")
    @Within(least = 0, most = 600_000)
    int flushIntervalMs;

    @Option(names = "--clickhouse", description = "adds a round with ClickHouse's Kafka engine; needs Node.js")
    boolean hasClickHouse;

    @Option(names = "--against", paramLabel = "DIR", description = """
            measures the CPU time of a small block instead, in this build and in an earlier distribution or source tree""")
    @Nullable
    Path against;
    @Option(names = "--poll", paramLabel = "MS", description = "pause between two queries to a node; it is in the result")
    @Within(least = 1, most = 1000)
    int pollMs = 10;
    @Option(names = "--json", paramLabel = "FILE", description = JsonObject.HELP)
    @Nullable
    Path json;
    @Mixin
    final NodeOptions node = new NodeOptions(HeapSize.SCRIPT_DEFAULT);

    List<String> queueSettings() {
        return flushIntervalMs == 0 ? List.of() : List.of("kafka_flush_interval_ms = " + flushIntervalMs);
    }
}
