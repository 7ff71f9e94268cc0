package io.millrace.jmh.cluster;

import io.millrace.api.terminal.TextTable;
import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.deploy.local.LocalNode;
import io.millrace.jmh.measure.FilledTopic;
import io.millrace.jmh.measure.HeapSize;
import io.millrace.jmh.measure.JsonObject;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Pace;
import io.millrace.jmh.measure.ProcessUsage;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Spread;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.ThreadUsage;
import io.millrace.jmh.workload.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The CPU time of replicas that only fetch beside that of the one that ingests: a topic of one partition, so that one node reads it, and
 * all others have its parts from that node. See {@code jmh/README.md}.
 */
public final class ReplicationCost {
    private static final String DATABASE = "bench";
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Pace PACE = new Pace(250, 1000, 2);
    private static final double LEAST_SHOWN_SECONDS = 0.001;
    private static final double TARGET = 0.1;

    /**
     * @param fetchingCpuSeconds of one fetching node, the mean of all
     * @param ingestingThreads   CPU seconds by thread
     * @param fetchingThreads    likewise, of one fetching node
     */
    private record Cost(String name, long rows, double ingestingCpuSeconds, double fetchingCpuSeconds,
            double ingestedSeconds, double replicatedSeconds, long diskBytes, Map<String, Double> ingestingThreads,
            Map<String, Double> fetchingThreads) {
        double ratio() {
            return fetchingCpuSeconds / Math.max(0.01, ingestingCpuSeconds);
        }

        String json() {
            return new JsonObject().text("run", name)
                    .number("rows", rows)
                    .number("ingesting_cpu_seconds", ingestingCpuSeconds)
                    .number("fetching_cpu_seconds", fetchingCpuSeconds)
                    .number("ratio", ratio())
                    .number("ingested_seconds", ingestedSeconds)
                    .number("replicated_seconds", replicatedSeconds)
                    .number("disk_bytes", diskBytes)
                    .toString();
        }
    }

    private final Workload workload;
    private final long rows;
    private final LocalCluster cluster;
    private final int flushIntervalMs;

    private ReplicationCost(Workload workload, long rows, LocalCluster cluster, int flushIntervalMs) {
        this.workload = workload;
        this.rows = rows;
        this.cluster = cluster;
        this.flushIntervalMs = flushIntervalMs;
    }

    @Command(name = "./jmh/run replication", description = """
            Starts a Kafka broker, a ZooKeeper and nodes, fills topics of one partition and lets
            the cluster read them one after the other: one node ingests, the others fetch its
            parts. Prints the CPU time of both until all nodes show all rows. The first topic
            meets cold processes and is left out of the ratio.
            """)
    private static final class Options {
        @Option(names = "--events", paramLabel = "KIND", description = Workload.HELP)
        Workload workload = Workload.GITHUB;
        @Option(names = "--count", paramLabel = "N", description = "messages in each topic, such as 500k")
        @Within(least = 1, most = 1_000_000_000)
        long count = 1_000_000;
        @Option(names = "--topics", paramLabel = "N", description = "read one after the other")
        @Within(least = 1, most = 20)
        int topics = 4;
        @Option(names = "--nodes", paramLabel = "N", description = "of the cluster")
        @Within(least = 2, most = 20)
        int nodes = 2;
        @Option(names = "--flush", paramLabel = "MS", description = "kafka_flush_interval_ms")
        @Within(least = 10, most = 600_000)
        int flushIntervalMs = 1000;
        @Option(names = "--threads", description = "CPU time by thread as well, of the ingesting and of a fetching node")
        boolean showsThreads;
        @Option(names = "--jfr", paramLabel = "DIR", description = "a flight recording of each node there, <pid>.jfr")
        @Nullable
        Path recordings;
        @Option(names = "--json", paramLabel = "FILE", description = JsonObject.HELP)
        @Nullable
        Path json;
        @Mixin
        final NodeOptions node = new NodeOptions(HeapSize.SCRIPT_DEFAULT);
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, ReplicationCost::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        if (options.recordings != null) {
            options.node.recordFlight(options.recordings.resolve("%p.jfr"));
        }
        List<Cost> costs = new ArrayList<>();
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            LocalCluster cluster = options.node.cluster(scratch.directory(), options.nodes, teardown);
            ReplicationCost cost = new ReplicationCost(options.workload, options.count,
                    cluster, options.flushIntervalMs);
            cluster.startServices(System.err::println);
            for (int i = 0; i < options.topics; i++) {
                cost.topic(i).fill(cluster.bootstrap(), TIMEOUT, System.err::println);
            }
            cluster.startNodes(System.err::println);
            List<NodeSql> all = cluster.nodes().stream().map(node -> teardown.add(new NodeSql(node.http()))).toList();
            all.getFirst().run("CREATE DATABASE " + DATABASE);
            for (int i = 0; i < options.topics; i++) {
                costs.add(cost.read(i, all));
            }
        }
        print(options.workload, options.nodes, costs, options.json);
        if (options.showsThreads) {
            System.out.println();
            threadTable(costs).print(System.out);
        }
        return Tool.OK;
    }

    private static void print(Workload workload, int nodes, List<Cost> costs, @Nullable Path file) throws IOException {
        TextTable table = TextTable.markdown(List.of("topic", "rows", "ingesting CPU s", "fetching CPU s", "ratio",
                "ingested after s", "on all nodes after s", "disk MB"));
        for (Cost each : costs) {
            table.row(List.of(each.name(), Numbers.whole(each.rows()), Numbers.decimal(each.ingestingCpuSeconds()),
                    Numbers.decimal(each.fetchingCpuSeconds()), Numbers.decimal(each.ratio()),
                    Numbers.decimal(each.ingestedSeconds()), Numbers.decimal(each.replicatedSeconds()),
                    Numbers.decimal(each.diskBytes() / 1e6)));
        }
        table.print(System.out);
        List<Cost> warm = costs.size() > 1 ? costs.subList(1, costs.size()) : costs;
        Spread ratio = Spread.of(warm.stream().map(Cost::ratio).toList());
        System.out.println();
        System.out
                .println("a fetching replica's CPU time by the ingesting one's, " + (costs.size() > 1 ? "warm" : "cold")
                        + ": " + ratio.text(Numbers::decimal) + ", target <= " + Numbers.decimal(TARGET) + ", met: "
                        + (ratio.median() <= TARGET ? "yes" : "no"));
        String json = new JsonObject().text("events", workload.eventName())
                .number("nodes", nodes)
                .raw("ratio", ratio.json())
                .list("runs", costs.stream().map(Cost::json).toList())
                .toString();
        JsonObject.report(json, file);
    }

    /** Two columns a topic: of the ingesting node, and of one that fetches. */
    private static TextTable threadTable(List<Cost> costs) {
        return ThreadUsage.table(
                costs.stream().flatMap(each -> Stream.of(each.name() + ", ingesting", "fetching")).toList(),
                costs.stream().flatMap(each -> Stream.of(each.ingestingThreads(), each.fetchingThreads())).toList(),
                LEAST_SHOWN_SECONDS);
    }

    private FilledTopic topic(int number) {
        return new FilledTopic(workload, workload.eventName() + "_" + number, 1, rows, "lz4");
    }

    private Cost read(int number, List<NodeSql> all) throws IOException, InterruptedException {
        NodeSql sql = all.getFirst();
        String topic = topic(number).topic();
        String target = DATABASE + "." + topic;
        // No merges: any node may run them, and they would count as the cost of fetching.
        sql.run(workload.createTarget(target) + " SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0");
        sql.run(workload.createQueue(target + "_queue", cluster.bootstrap(), topic,
                List.of("kafka_flush_interval_ms = " + flushIntervalMs)));
        List<ThreadUsage> threads = new ArrayList<>();
        List<Map<String, Double>> threadsBefore = new ArrayList<>();
        for (LocalNode node : cluster.nodes()) {
            ThreadUsage usage = new ThreadUsage(node.process().pid());
            usage.sample();
            threads.add(usage);
            threadsBefore.add(usage.secondsByName());
        }
        List<Double> before = ProcessUsage.cpuSecondsOfNodes(cluster);
        long startNs = System.nanoTime();
        sql.run(Workload.createView(target + "_mv", target, target + "_queue"));
        double ingestedSeconds = 0;
        long nearest = 0;
        List<NodeSql> waiting = new ArrayList<>(all);
        while (!waiting.isEmpty()) {
            Thread.sleep(PACE.pauseMs(nearest, rows, (System.nanoTime() - startNs) / 1_000_000));
            nearest = 0;
            for (NodeSql each : List.copyOf(waiting)) {
                long seen = each.numbers("SELECT count() FROM " + target).getFirst();
                double seconds = (System.nanoTime() - startNs) / 1e9;
                if (seen > rows || seconds > TIMEOUT.toSeconds()) {
                    throw new CommandException("after " + (long) seconds + " s a node shows " + seen + " of " + rows
                            + " rows");
                }
                nearest = seen < rows ? Math.max(nearest, seen) : nearest;
                if (seen == rows) {
                    waiting.remove(each);
                    ingestedSeconds = ingestedSeconds == 0 ? seconds : ingestedSeconds;
                }
            }
        }
        double replicatedSeconds = (System.nanoTime() - startNs) / 1e9;
        List<Double> after = ProcessUsage.cpuSecondsOfNodes(cluster);
        for (ThreadUsage usage : threads) {
            usage.sample();
        }
        List<Long> assigned = NodeSql.ofEach(cluster, NodeSql.ASSIGNED + " WHERE table = '" + topic + "_queue'");
        if (Collections.frequency(assigned, 1L) != 1) {
            throw new CommandException(
                    "one node was to read the topic, but the nodes have these partitions: " + assigned);
        }
        double ingesting = 0;
        double fetching = 0;
        Map<String, Double> ingestingThreads = new TreeMap<>();
        Map<String, Double> fetchingThreads = new TreeMap<>();
        for (int i = 0; i < cluster.nodes().size(); i++) {
            double spent = after.get(i) - before.get(i);
            boolean isOwner = assigned.get(i) == 1;
            double share = isOwner ? 1 : 1.0 / (cluster.nodes().size() - 1);
            if (isOwner) {
                ingesting = spent;
            } else {
                fetching += spent * share;
            }
            Map<String, Double> byThread = isOwner ? ingestingThreads : fetchingThreads;
            threads.get(i)
                    .secondsSince(threadsBefore.get(i))
                    .forEach((name, seconds) -> byThread.merge(name, seconds * share, Double::sum));
        }
        long diskBytes = sql
                .numbers("SELECT sum(bytes_on_disk) FROM system.parts WHERE active AND database = '" + DATABASE
                        + "' AND table = '" + topic + "'")
                .getFirst();
        sql.run("DROP TABLE " + target + "_mv");
        sql.run("DROP TABLE " + target + "_queue");
        Cost cost = new Cost(number == 0 ? "cold" : "warm", rows, ingesting, fetching, ingestedSeconds,
                replicatedSeconds, diskBytes, ingestingThreads, fetchingThreads);
        System.err.println(cost.json());
        return cost;
    }
}
