package io.millrace.jmh.backup;

import io.millrace.api.terminal.TextTable;
import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.local.FileTree;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.jmh.measure.FilledTopic;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.HeapSize;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Spread;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.TopicReading;
import io.millrace.jmh.measure.Verdicts;
import io.millrace.jmh.workload.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code ./jmh/run backup}. */
public final class BackupCost {
    private static final double MOST_TIME_BY_COPY = 1.5;
    private static final double MOST_MEMORY_BY_SIZE = 1.1;
    private static final double LEAST_INGESTION_SHARE = 0.8;
    private static final int COLUMNS = 16;
    private static final int ROWS_PER_MEGABYTE = (1 << 20) / (COLUMNS * Long.BYTES);
    private static final int PARTITIONS = 8;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final String CHECKSUM = "SELECT count(), sum(cityHash64(*) % 1000003) FROM ";

    private final Options options;
    private final FreshNode node;
    private final NodeSql sql;
    private final Path backups;
    private final Verdicts verdicts = new Verdicts();
    private int backupCount;

    private BackupCost(Options options, FreshNode node, NodeSql sql, Path backups) {
        this.options = options;
        this.node = node;
        this.sql = sql;
        this.backups = backups;
    }

    @Command(name = "./jmh/run backup", description = """
            Compares BACKUP to a directory with cp -r and sync of the same files, the node's memory in
            a small and a large backup, and the rate of ingestion with and without a backup. It also
            makes an increment with nothing new, and restores it. The exit status is 1 if a row differs
            or a target is missed. It needs Linux and three times --megabytes of disk, and takes five minutes.
            """)
    private static final class Options {
        @Option(names = "--megabytes", paramLabel = "N", description = "of the table that is backed up")
        @Within(least = 64, most = 1_000_000)
        int megabytes = 2048;

        @Option(names = "--count", paramLabel = "N", description = "GitHub events in the topic, such as 2m")
        @Within(least = 500_000, most = 1_000_000_000)
        long messageCount = 4_000_000;

        @Option(names = "--rounds", paramLabel = "N", description = "of each measurement; the median counts")
        @Within(least = 1, most = 100)
        int rounds = 3;

        @Mixin
        final NodeOptions node = new NodeOptions(HeapSize.SCRIPT_DEFAULT);
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, BackupCost::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            Path backups = scratch.sub("backups").toAbsolutePath();
            FreshNode node = FreshNode.start(options.node.fresh(), "backups:\n  allowed_path: \"" + backups + "\"\n",
                    scratch.sub("node"), teardown);
            BackupCost cost = new BackupCost(options, node, teardown.add(new NodeSql(node.http())), backups);
            cost.fill();
            cost.compareWithCopy();
            cost.compareMemory();
            cost.restoreIncrement();
            LocalCluster services = options.node.services(scratch, teardown);
            services.startServices(System.err::println);
            cost.compareIngestion(services.bootstrap());
            return cost.verdicts.print();
        }
    }

    /** Hashes do not compress, so the table has the size that was asked for. */
    private void fill() throws IOException, InterruptedException {
        String columns = IntStream.range(0, COLUMNS)
                .mapToObj(i -> "intHash64(number * " + COLUMNS + " + " + i + ") AS c" + i)
                .collect(Collectors.joining(", "));
        long rowCount = (long) options.megabytes * ROWS_PER_MEGABYTE;
        sql.run("CREATE TABLE kept ENGINE = MergeTree PARTITION BY slice ORDER BY tuple()"
                + " SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0 AS SELECT intDiv(number * " + PARTITIONS + ", "
                + rowCount
                + ") AS slice, " + columns + " FROM numbers(" + rowCount + ") SETTINGS max_block_size = 65536,"
                + " min_insert_block_size_bytes = 33554432");
        System.out.println(
                "The table has " + sql.numbers("SELECT count(), sum(bytes_on_disk) FROM system.parts WHERE active")
                        + " parts and bytes.\n");
    }

    private void compareWithCopy() throws IOException, InterruptedException {
        Path parts = Path.of(sql.run("SELECT any(path) FROM system.parts WHERE active").strip()).getParent();
        Path copy = backups.resolve("copy");
        List<Double> ratios = new ArrayList<>();
        TextTable table = TextTable.markdown(List.of("round", "cp -r and sync, s", "BACKUP, s"));
        drop(backUp("kept", "")); // warms the node and the page cache
        for (int round = 1; round <= options.rounds; round++) {
            command("sync");
            long startNs = System.nanoTime();
            command("cp", "-r", "--reflink=never", String.valueOf(parts), copy.toString());
            command("sync");
            double copySeconds = secondsSince(startNs);
            FileTree.delete(copy);
            command("sync");
            startNs = System.nanoTime();
            String name = backUp("kept", "");
            command("sync");
            double backupSeconds = secondsSince(startNs);
            drop(name);
            ratios.add(backupSeconds / copySeconds);
            table.row(List.of(Integer.toString(round), Numbers.decimal(copySeconds), Numbers.decimal(backupSeconds)));
        }
        print(table);
        verdicts.atMost("time, BACKUP by cp -r and sync", Spread.of(ratios).median(), MOST_TIME_BY_COPY);
    }

    private void compareMemory() throws IOException, InterruptedException {
        long small = peakBytes("kept PARTITION 0");
        long large = peakBytes("kept");
        System.out.println(
                "The node had at most " + (small >> 20) + " MiB resident for one table partition, and " + (large >> 20)
                        + " MiB for all " + PARTITIONS + ".\n");
        verdicts.atMost("memory, all table partitions by one", large / (double) small, MOST_MEMORY_BY_SIZE);
    }

    private long peakBytes(String what) throws IOException, InterruptedException {
        Files.writeString(Path.of("/proc/" + node.pid() + "/clear_refs"), "5"); // resets the kernel's count of peak memory
        drop(backUp(what, ""));
        return node.usage().peakBytes();
    }

    private void restoreIncrement() throws IOException, InterruptedException {
        String base = backUp("kept", "");
        String increment = backUp("kept", " SETTINGS base_backup = File('" + base + "')");
        long smallestPart = sql.numbers("SELECT min(bytes_on_disk) FROM system.parts WHERE active").getFirst();
        try (Stream<Path> files = Files.walk(backups.resolve(increment))) {
            List<Long> sizes = files.filter(Files::isRegularFile).map(file -> file.toFile().length()).toList();
            System.out.println("The increment has " + sizes.stream().mapToLong(Long::longValue).sum() + " bytes.");
            verdicts.atMost("parts in an increment with nothing new",
                    (double) sizes.stream().filter(size -> size >= smallestPart).count(), 0);
        }
        long startNs = System.nanoTime();
        sql.run("RESTORE TABLE kept AS restored FROM File('" + increment + "')");
        System.out.println("Its RESTORE took " + Numbers.decimal(secondsSince(startNs)) + " s.\n");
        if (!sql.numbers(CHECKSUM + "restored").equals(sql.numbers(CHECKSUM + "kept"))) {
            throw new CommandException("the restored table has other rows");
        }
        sql.run("DROP TABLE restored SYNC");
        drop(increment);
        drop(base);
    }

    private void compareIngestion(String bootstrap) throws IOException, InterruptedException {
        FilledTopic topic = new FilledTopic(Workload.GITHUB, "github", PARTITIONS, options.messageCount, "lz4");
        topic.fill(bootstrap, TIMEOUT, System.err::println);
        read(topic, bootstrap, "warm", node::demandAlive);
        List<Double> ratios = new ArrayList<>();
        TextTable table = TextTable
                .markdown(List.of("round", "rows/s alone", "rows/s beside backups", "backups' MiB/s"));
        for (int round = 1; round <= options.rounds; round++) {
            double alone = read(topic, bootstrap, "alone" + round, node::demandAlive);
            Repeated repeated = new Repeated();
            double beside = read(topic, bootstrap, "beside" + round, repeated::keepRunning);
            ratios.add(beside / alone);
            table.row(List.of(Integer.toString(round), Numbers.whole(alone), Numbers.whole(beside),
                    Numbers.whole(repeated.finish())));
        }
        print(table);
        verdicts.atLeast("ingestion, beside backups by alone", Spread.of(ratios).median(), LEAST_INGESTION_SHARE);
    }

    private double read(FilledTopic topic, String bootstrap, String database, TopicReading.Alive meanwhile)
            throws IOException, InterruptedException {
        command("sync");
        sql.run("CREATE DATABASE " + database);
        TopicReading reading = TopicReading.of(topic.encoded(), database, topic.topic(), bootstrap, database,
                List.of("kafka_flush_interval_ms = 1000"), topic.rows(), TIMEOUT);
        reading.prepare(sql);
        double rowsPerSecond = reading.read(sql, meanwhile).steadyRowsPerSecond();
        reading.finish(sql);
        sql.run("DROP DATABASE " + database + " SYNC");
        return rowsPerSecond;
    }

    /** Full backups, one after the other. */
    private final class Repeated {
        private final List<String> names = new ArrayList<>();
        private long firstNs;
        private long lastNs;
        private long copiedBytes;

        void keepRunning() throws IOException, InterruptedException {
            if (names.isEmpty()) {
                firstNs = System.nanoTime();
            }
            if (!isRunning()) {
                names.add(backUp("kept", " ASYNC"));
            }
            lastNs = System.nanoTime();
            copiedBytes = 0;
            for (String name : names) {
                try (Stream<Path> files = Files.walk(Files.createDirectories(backups.resolve(name)))) {
                    copiedBytes += files.mapToLong(file -> file.toFile().length()).sum();
                }
            }
        }

        private boolean isRunning() throws IOException, InterruptedException {
            List<Long> counts = sql
                    .numbers("SELECT countIf(status = 'CREATING_BACKUP'), countIf(error != '') FROM system.backups");
            if (counts.getLast() > 0) {
                throw new CommandException("a backup has failed: " + sql.run("SELECT max(error) FROM system.backups"));
            }
            return counts.getFirst() > 0;
        }

        /** Returns the MiB a second that were copied beside the ingestion. */
        double finish() throws IOException, InterruptedException {
            while (isRunning()) {
                Thread.sleep(100);
            }
            for (String name : names) {
                drop(name);
            }
            return (copiedBytes >> 20) / ((lastNs - firstNs) / 1e9);
        }
    }

    private String backUp(String table, String rest) throws IOException, InterruptedException {
        String name = "backup" + ++backupCount;
        sql.run("BACKUP TABLE " + table + " TO File('" + name + "')" + rest);
        return name;
    }

    private void drop(String name) throws IOException, InterruptedException {
        sql.run("DROP BACKUP File('" + name + "')");
    }

    private static void command(String... words) throws IOException, InterruptedException {
        if (new ProcessBuilder(words).inheritIO().start().waitFor() != 0) {
            throw new CommandException(String.join(" ", words) + " has failed");
        }
    }

    private static double secondsSince(long startNs) {
        return (System.nanoTime() - startNs) / 1e9;
    }

    private static void print(TextTable table) {
        table.print(System.out);
        System.out.println();
    }
}
