package io.millrace.jmh.growth;

import io.millrace.api.terminal.TextTable;
import io.millrace.api.terminal.UsageException;
import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.Tool;
import io.millrace.jmh.measure.Distribution;
import io.millrace.jmh.measure.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** ZooKeeper's work by the size of the cluster. See {@code docs/operate/scaling.md}. */
@Command(name = "./jmh/run growth", description = """
        What ZooKeeper has to do for a cluster, by the number of its nodes. Simulated: the
        code that nodes run against ZooKeeper, on a ZooKeeper in memory that counts, in
        virtual time; nodes idle for a while and then commit a block each flush interval.
        With --measure also real nodes and a real ZooKeeper.
        """)
public final class Growth {
    @Option(names = "--nodes", paramLabel = "N,N,...", description = "simulated clusters")
    private String simulatedSizes = "3,10,100,1000";
    @Option(names = "--replicas", paramLabel = "N", description = "of a shard; with 0, all nodes are replicas of one shard")
    @Within(least = 0, most = 100_000)
    private int replicas = 3;
    @Option(names = "--routed", description = "each block has rows for all shards, as through a Distributed table")
    private boolean isRouted;

    @Option(names = "--topic-partitions", paramLabel = "N", description = "spread over all nodes")
    @Within(least = 1, most = 1_000_000)
    private int topicPartitions = 10_000;
    @Option(names = "--log", paramLabel = "N", description = "entries in each shard's log beforehand, of which at least as many are kept")
    @Within(least = 0, most = 100_000)
    private int logEntries = 1000;
    @Option(names = "--flush", paramLabel = "MS", description = "time between blocks of a node")
    @Within(least = 100, most = 600_000)
    private int flushMs = 7500;
    @Option(names = "--cycle", paramLabel = "MS", description = "minimum time between log checks")
    @Within(least = 1, most = 10_000)
    private int cycleMs = 25;
    @Option(names = "--seconds", paramLabel = "N", description = "length of the idle and the busy phase")
    @Within(least = 1, most = 3600)
    private int seconds = 15;
    @Option(names = "--measure", paramLabel = "N,N,...", description = """
            real clusters of so many nodes, one shard, four topic partitions a node, a flush interval of \
            --flush, twice --seconds long""")
    private @Nullable String measuredSizes;
    @Option(names = "--json", paramLabel = "FILE", description = JsonObject.HELP)
    private @Nullable Path file;
    @Option(names = "--distribution", paramLabel = "DIR", description = "what --measure runs (deploy/target/millrace)")
    private @Nullable Path distribution;

    private Growth() {}

    public static void main(String[] args) {
        Tool.exit(new Growth(), args, Growth::run);
    }

    private int run() throws IOException, InterruptedException {
        if (measuredSizes == null && distribution != null) {
            throw new UsageException("--distribution is for real clusters; name their sizes with --measure");
        }
        List<String> json = new ArrayList<>();
        TextTable simulated = GrowthFigures.table();
        for (int nodes : numbers("nodes", simulatedSizes)) {
            // 0: all nodes are replicas of one shard
            int ofShard = replicas == 0 ? nodes : Math.min(replicas, nodes);
            GrowthFigures figures = GrowthSimulation
                    .run(new GrowthPlan(nodes, ofShard, topicPartitions, logEntries, flushMs, cycleMs, seconds,
                            isRouted));
            System.err.println("simulated: " + figures.json());
            simulated.row(figures.cells());
            json.add(figures.json());
        }
        simulated.print(System.out);
        List<String> measuredJson = new ArrayList<>();
        if (measuredSizes != null) {
            TextTable measured = TextTable.markdown(MeasuredCluster.heading());
            for (int nodes : numbers("measure", measuredSizes)) {
                MeasuredCluster figures = MeasuredCluster.run(nodes, nodes * 4, flushMs, seconds * 2,
                        Distribution.at(distribution), System.err::println);
                measured.row(figures.cells());
                measuredJson.add(figures.json());
            }
            System.out.println();
            measured.print(System.out);
        }
        JsonObject.report(new JsonObject().list("simulated", json).list("measured", measuredJson).toString(), file);
        return Tool.OK;
    }

    private static List<Integer> numbers(String option, String text) {
        List<Integer> numbers = new ArrayList<>();
        for (String each : text.split(",")) {
            if (!each.matches("[1-9][0-9]{0,5}")) {
                throw new UsageException("--" + option + " wants numbers of nodes with commas between, not '" + text
                        + "'");
            }
            numbers.add(Integer.parseInt(each));
        }
        return numbers;
    }
}
