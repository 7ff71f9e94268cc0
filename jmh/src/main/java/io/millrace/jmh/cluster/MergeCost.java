package io.millrace.jmh.cluster;

import io.millrace.api.terminal.TextTable;
import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.jmh.measure.Arrivals;
import io.millrace.jmh.measure.Distribution;
import io.millrace.jmh.measure.FilledTopic;
import io.millrace.jmh.measure.HeapSize;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Spread;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.ThreadUsage;
import io.millrace.jmh.measure.TopicReading;
import io.millrace.jmh.workload.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures how much of its rate ingestion keeps while merges run. See {@code jmh/README.md}. Owned by one thread. */
public final class MergeCost {
    private static final Workload WORKLOAD = Workload.GITHUB;
    private static final String TOPIC = "events";
    private static final Duration DEADLINE = Duration.ofMinutes(15);
    /** Under load, merges begin at 50 parts. With the default blocks that is near the end of the topic. */
    private static final int BLOCK_ROWS = 65_536;
    private static final double TARGET = 0.8;
    /** If merges are under way for less of the ingestion, the rate says nothing about them. */
    private static final double LEAST_OVERLAP = 0.5;

    /** @param overlap the share of the time in which a merge was under way */
    private record Pass(double rowsPerSecond, double overlap, long mergedRows, double mergeCpuSeconds,
            long partCount) {}

    private final LocalCluster cluster;
    private final NodeSql sql;
    private final long rowCount;
    private long sampledNs;
    private long mergingNs;

    private MergeCost(LocalCluster cluster, NodeSql sql, long rowCount) {
        this.cluster = cluster;
        this.sql = sql;
        this.rowCount = rowCount;
    }

    @Command(name = "./jmh/run merges", description = """
            One node reads a topic of GitHub events as fast as it can: once to warm up, then in
            each round into a table without merges and into one with the default merges. Prints
            both rates, and what merges did during the ingestion.

            It fails if the rate with merges is below 80 %% in the median, or if in any round merges
            were under way for less than half of the time. During heavy inserts merges
            begin at 50 parts, so a short topic is not enough.
            """)
    private static final class Options {
        @Option(names = "--count", paramLabel = "N", description = "messages in the topic")
        @Within(least = 1, most = 1_000_000_000)
        long count = 10_000_000;
        @Option(names = "--rounds", paramLabel = "N", description = "with and without merges")
        @Within(least = 1, most = 100)
        int rounds = 3;
        @Option(names = "--distribution", paramLabel = "DIR", description = "the build to run (deploy/target/millrace)")
        private @Nullable Path distribution;
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, MergeCost::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(null));
            LocalCluster cluster = teardown.add(LocalCluster.in(scratch.directory())
                    .nodes(1)
                    .nodeHeapMb(HeapSize.SCRIPT_DEFAULT.megabytes())
                    .classPath(Distribution.at(options.distribution).mainJar().toString())
                    .build());
            cluster.startServices(System.err::println);
            new FilledTopic(WORKLOAD, TOPIC, 4, options.count, "lz4").fill(cluster.bootstrap(), DEADLINE,
                    System.err::println);
            cluster.startNodes(System.err::println);
            try (NodeSql sql = new NodeSql(cluster.nodes().getFirst().http())) {
                new MergeCost(cluster, sql, options.count).compare(options.rounds);
            }
        }
        return Tool.OK;
    }

    private void compare(int rounds) throws IOException, InterruptedException {
        read("warm_up", true);
        TextTable table = TextTable
                .markdown(List.of("rows/s without merges", "rows/s with merges", "ratio", "share of time with merges",
                        "rows read by merges", "merge CPU s", "parts without", "parts with"));
        List<Double> ratios = new ArrayList<>();
        double leastOverlap = 1;
        for (int round = 1; round <= rounds; round++) {
            Pass alone = read("alone_" + round, false);
            Pass merged = read("merged_" + round, true);
            ratios.add(merged.rowsPerSecond() / alone.rowsPerSecond());
            leastOverlap = Math.min(leastOverlap, merged.overlap());
            table.row(List.of(Numbers.whole(alone.rowsPerSecond()), Numbers.whole(merged.rowsPerSecond()),
                    Numbers.decimal(ratios.getLast()), Numbers.decimal(merged.overlap()),
                    Numbers.whole(merged.mergedRows()),
                    Numbers.decimal(merged.mergeCpuSeconds()), Numbers.whole(alone.partCount()),
                    Numbers.whole(merged.partCount())));
        }
        table.print(System.out);
        if (leastOverlap < LEAST_OVERLAP || ratios.contains(Double.NaN)) {
            throw new CommandException("too short to judge: merges ran for " + Numbers.decimal(leastOverlap)
                    + " of the time; raise --count");
        }
        Spread kept = Spread.of(ratios);
        System.out.println("Beside merges, ingestion keeps " + kept.text(Numbers::decimal) + " of its rate.");
        if (kept.median() < TARGET) {
            throw new CommandException("the target of " + TARGET + " is missed");
        }
    }

    private Pass read(String table, boolean hasMerges) throws IOException, InterruptedException {
        TopicReading reading = new TopicReading("default", table,
                WORKLOAD.createTarget("$target")
                        + (hasMerges ? "" : " SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0"),
                Workload.createQueue("$queue", WORKLOAD.columns(), cluster.bootstrap(), TOPIC, table, "JSONEachRow",
                        List.of("kafka_flush_interval_ms = 1000", "kafka_max_block_size = " + BLOCK_ROWS)),
                rowCount, DEADLINE);
        reading.prepare(sql);
        long rowsBefore = mergedRows();
        double secondsBefore = mergeCpuSeconds();
        sampledNs = System.nanoTime();
        mergingNs = 0;
        Arrivals arrivals = reading.read(sql, this::sample);
        Pass pass = new Pass(arrivals.steadyRowsPerSecond(), mergingNs / 1e9 / arrivals.lastSeconds(),
                mergedRows() - rowsBefore,
                mergeCpuSeconds() - secondsBefore, reading.finish(sql).partCount());
        sql.run("DROP TABLE " + table + " SYNC"); // its merges must not run beside the next pass
        System.err.println(table + ": " + Numbers.whole(pass.rowsPerSecond()) + " rows/s");
        return pass;
    }

    /** Of committed and of running merges. */
    private long mergedRows() throws IOException, InterruptedException {
        return sql.numbers("SELECT sum(value) FROM system.events WHERE event = 'MergedRows'").getFirst()
                + sql.numbers("SELECT sum(rows_read) FROM system.merges").getFirst();
    }

    private double mergeCpuSeconds() throws IOException {
        ThreadUsage threads = new ThreadUsage(cluster.nodes().getFirst().process().pid());
        threads.sample();
        return Objects.requireNonNull(threads.secondsByName().get("merge-*"), "merge threads");
    }

    private void sample() throws IOException, InterruptedException {
        cluster.demandAllAlive();
        long nowNs = System.nanoTime();
        if (sql.numbers("SELECT count() FROM system.merges").getFirst() > 0) {
            mergingNs += nowNs - sampledNs;
        }
        sampledNs = nowNs;
    }
}
