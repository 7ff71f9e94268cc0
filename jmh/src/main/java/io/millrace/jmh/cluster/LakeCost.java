package io.millrace.jmh.cluster;

import io.millrace.api.terminal.TextTable;
import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.jmh.measure.FilledTopic;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Spread;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.TopicReading;
import io.millrace.jmh.measure.Verdicts;
import io.millrace.jmh.measure.Wait;
import io.millrace.jmh.workload.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures a node's CPU time for Kafka to Iceberg, beside Kafka to MergeTree and beside Kafka Connect. See {@code jmh/README.md}. Owned by one thread. */
public final class LakeCost {
    private static final String TOPIC = "events";
    private static final Duration DEADLINE = Duration.ofMinutes(15);
    private static final double TARGET = 2;

    @Command(name = "./jmh/run lake", description = """
            One node reads the same topic into a MergeTree table without merges, and into an Iceberg
            table in a directory: once to warm up, and then in each round. Prints the node's CPU time
            until all rows are committed, and their size.

            It fails if Iceberg takes more than twice the CPU time in the median.
            """)
    private static final class Options {
        @Option(names = "--events", paramLabel = "KIND", description = Workload.HELP)
        Workload workload = Workload.GITHUB;
        @Option(names = "--count", paramLabel = "N", description = "messages in the topic")
        @Within(least = 1, most = 1_000_000_000)
        long count = 5_000_000;
        @Option(names = "--rounds", paramLabel = "N", description = "after the warm-up")
        @Within(least = 1, most = 100)
        int rounds = 3;
        @Option(names = "--partition-by", paramLabel = "EXPRESSION", description = """
                of the Iceberg table, or tuple() for none; the day of the first DateTime column if not given""")
        private @Nullable String partitionBy;
        @Option(names = "--connect", description = """
                also read the topic with Kafka Connect and Iceberg's sink, which Maven fetches""")
        boolean withConnect;

        @Mixin
        final NodeOptions node = new NodeOptions(null);

        String partitionBy() {
            return Objects.requireNonNullElseGet(partitionBy, () -> workload.columns()
                    .stream()
                    .filter(column -> column.endsWith(" DateTime"))
                    .map(column -> "toRelativeDayNum(" + column.substring(0, column.indexOf(' ')) + ")")
                    .findFirst()
                    .orElseThrow());
        }
    }

    /** @param fileCount parts, or data files */
    private record Pass(double cpuSeconds, long fileCount, long sizeBytes) {}

    private final Options options;
    private final String bootstrap;
    private final FreshNode node;
    private final NodeSql sql;
    private final Path lakes;
    private final @Nullable KafkaConnect connect;

    private LakeCost(Options options, String bootstrap, FreshNode node, NodeSql sql, Path lakes,
            @Nullable KafkaConnect connect) {
        this.options = options;
        this.bootstrap = bootstrap;
        this.node = node;
        this.sql = sql;
        this.lakes = lakes;
        this.connect = connect;
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, LakeCost::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            LocalCluster services = options.node.services(scratch, teardown);
            services.startServices(System.err::println);
            new FilledTopic(options.workload, TOPIC, 4, options.count, "lz4").fill(services.bootstrap(), DEADLINE,
                    System.err::println);
            Path lakes = Files.createDirectories(scratch.sub("lakes")).toAbsolutePath();
            FreshNode node = FreshNode.start(options.node.fresh(), "user_files_path: '" + lakes + "'\n",
                    scratch.sub("node"), teardown);
            KafkaConnect connect = options.withConnect
                    ? KafkaConnect.start(services.bootstrap(), lakes, scratch.sub("connect"), teardown)
                    : null;
            try (NodeSql sql = new NodeSql(node.http())) {
                return new LakeCost(options, services.bootstrap(), node, sql, lakes, connect).compare();
            }
        }
    }

    private int compare() throws IOException, InterruptedException {
        TextTable table = TextTable.markdown(List.of("round", "writer", "CPU s/M rows", "parts or data files", "MB"));
        List<Double> byTree = new ArrayList<>();
        List<Double> connectByLake = new ArrayList<>();
        for (int round = 0; round <= options.rounds; round++) {
            Pass tree = intoMergeTree("tree_" + round);
            table.row(row(round, "MergeTree", tree));
            Pass lake = intoIceberg("lake_" + round);
            table.row(row(round, "Iceberg", lake));
            byTree.add(lake.cpuSeconds() / tree.cpuSeconds());
            if (connect != null) {
                Pass peer = throughConnect(connect, "connect_" + round);
                table.row(row(round, "Iceberg, by Kafka Connect", peer));
                connectByLake.add(peer.cpuSeconds() / lake.cpuSeconds());
            }
        }
        table.print(System.out);
        System.out.println();
        Verdicts verdicts = new Verdicts();
        verdicts.atMost("CPU time of Iceberg by that of MergeTree, median", warmMedian(byTree), TARGET);
        if (connect != null) {
            verdicts.add("CPU time of Kafka Connect by that of the node, median", warmMedian(connectByLake));
        }
        return verdicts.print();
    }

    private List<String> row(int round, String writer, Pass pass) {
        return List.of(round == 0 ? "warm-up" : Integer.toString(round), writer,
                Numbers.decimal(pass.cpuSeconds() * 1e6 / options.count), Numbers.whole(pass.fileCount()),
                Numbers.decimal(pass.sizeBytes() / 1e6));
    }

    private static double warmMedian(List<Double> byRound) {
        return Spread.of(byRound.subList(1, byRound.size())).median();
    }

    private Pass intoMergeTree(String table) throws IOException, InterruptedException {
        TopicReading reading = prepare(table,
                options.workload.createTarget("$target") + " SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0");
        double cpuSeconds = cpuSeconds(reading, () -> sql.numbers("SELECT count() FROM " + table).getFirst());
        TopicReading.Stored stored = reading.finish(sql);
        return new Pass(cpuSeconds, stored.partCount(), stored.sizeBytes());
    }

    private Pass intoIceberg(String table) throws IOException, InterruptedException {
        TopicReading reading = prepare(table, createLake(table));
        double cpuSeconds = cpuSeconds(reading, () -> rowsOnTheirWay(table));
        reading.stop(sql);
        LakeTotals totals = LakeTotals.of(lakes.resolve(table));
        return new Pass(cpuSeconds, totals.fileCount(), totals.sizeBytes());
    }

    private String createLake(String table) {
        return "CREATE TABLE " + table + " (" + String.join(", ", options.workload.columns())
                + ") ENGINE = IcebergLocal('"
                + table + "') PARTITION BY " + options.partitionBy();
    }

    /** The node creates the table, so that both fill the same columns and partitions. */
    private Pass throughConnect(KafkaConnect peer, String table) throws IOException, InterruptedException {
        sql.run(createLake(table));
        sql.run("DROP TABLE " + table);
        Path lake = lakes.resolve(table);
        removeZones(lake.resolve("metadata", "v1.metadata.json"));
        double before = peer.cpuSeconds();
        peer.startSink(TOPIC, table);
        Wait.until("Kafka Connect has written all rows", DEADLINE, Duration.ofSeconds(1), () -> {
            peer.demandRunning(table);
            return LakeTotals.of(lake).rowCount() >= options.count;
        });
        double seconds = peer.cpuSeconds() - before;
        System.err.println(table + ": " + Numbers.decimal(seconds) + " CPU s");
        peer.stopSink(table);
        LakeTotals totals = LakeTotals.of(lake);
        if (totals.rowCount() != options.count) {
            throw new CommandException(table + " has " + totals.rowCount() + " rows of " + options.count + " messages");
        }
        return new Pass(seconds, totals.fileCount(), totals.sizeBytes());
    }

    /** The times in the messages have no zone. For a column with one, the sink would fail to parse each of them, and try again. */
    private static void removeZones(Path metadata) throws IOException {
        Files.writeString(metadata, Files.readString(metadata).replace("\"timestamptz\"", "\"timestamp\""));
    }

    /**
     * The rows in the lake and in the outbox, but all of them only when the lake has all. The last commit is asked for, since it would
     * else wait for its interval.
     */
    private long rowsOnTheirWay(String table) throws IOException, InterruptedException {
        long sent = LakeTotals.of(lakes.resolve(table)).rowCount();
        long unsent = sql.numbers("SELECT sum(unsent_rows) FROM system.iceberg_outboxes WHERE table = '" + table + "'")
                .getFirst();
        if (sent + unsent < options.count) {
            return sent + unsent;
        }
        sql.run("SYSTEM FLUSH OUTBOX " + table);
        return LakeTotals.of(lakes.resolve(table)).rowCount();
    }

    private TopicReading prepare(String table, String createTarget) throws IOException, InterruptedException {
        TopicReading reading = new TopicReading("default", table, createTarget,
                Workload.createQueue("$queue", options.workload.columns(), bootstrap, TOPIC, table, "JSONEachRow",
                        List.of("kafka_flush_interval_ms = 1000")),
                options.count, DEADLINE);
        reading.prepare(sql);
        return reading;
    }

    /** Includes a short wait after the last row, in which sent parts are deleted. */
    private double cpuSeconds(TopicReading reading, TopicReading.RowCount count)
            throws IOException, InterruptedException {
        double before = node.usage().cpuSeconds();
        var _ = reading.read(sql, node::demandAlive, count);
        reading.demandNoMore(count);
        double seconds = node.usage().cpuSeconds() - before;
        System.err.println(reading.table() + ": " + Numbers.decimal(seconds) + " CPU s");
        return seconds;
    }
}
