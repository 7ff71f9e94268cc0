package io.millrace.jmh.query;

import io.millrace.api.terminal.TextTable;
import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.jmh.measure.Distribution;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.HeapSize;
import io.millrace.jmh.measure.LocalBucket;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.Verdicts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code ./jmh/run cold}. */
public final class ColdCost {
    private static final int REPLICAS = 3;
    /** The bucket also has the cluster's marker. */
    private static final double MOST_COPIES = 1.01;
    private static final double MOST_FETCHED_PERCENT = 10;
    private static final double MOST_WARM_TIME = 1.3;
    /** Two runs of one build differ by some per cent. */
    private static final double MOST_LOCAL_TIME = 1.05;
    private static final String ONE_COLUMN = "SELECT sum(amount) FROM ";
    /** As much as decoded blocks of cold parts get. The default cache is too large for a scan of this table to displace its blocks. */
    private static final String BLOCK_CACHE_YAML = "block_cache_size: " + (64 << 20) + "\n";

    private ColdCost() {}

    @Command(name = "./jmh/run cold", description = """
            Gives three replicas the same table twice, on their disks and in S3. Measures the size of
            the bucket, the bytes that a query of one column fetches, and the time of six queries with
            a warm cache. The exit status is 1 if a target is missed. It takes about three minutes,
            and needs Linux and SeaweedFS (cluster-tests/run install-seaweedfs).
            """)
    private static final class Options {
        @Option(names = "--rows", paramLabel = "N", description = "in each table; with under 2.5 million, blocks stay in memory")
        @Within(least = 200_000, most = 100_000_000)
        int rowCount = 3_000_000;

        @Option(names = "--rounds", paramLabel = "N", description = "of all queries, after half as many to warm up")
        @Within(least = 1, most = 1000)
        int rounds = 7;

        @Option(names = "--against", paramLabel = "DIR", description = """
                an earlier distribution, or a source tree in which one was built, to compare local queries with""")
        @Nullable
        Path against;

        /** With this heap, decoded blocks of cold parts get as much memory as those of local parts. */
        @Mixin
        final NodeOptions node = new NodeOptions(new HeapSize(2048));
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, ColdCost::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            System.err.println("starting SeaweedFS and " + REPLICAS + " nodes");
            LocalBucket bucket = LocalBucket.start(scratch.sub("s3"), teardown);
            List<FreshNode> nodes = FreshNode.startReplicas(REPLICAS, options.node.fresh(),
                    BLOCK_CACHE_YAML + bucket.storageYaml(), scratch.sub("nodes"), teardown);
            List<NodeSql> replicas = new ArrayList<>();
            for (FreshNode node : nodes) {
                node.awaitReady();
                replicas.add(teardown.add(new NodeSql(node.http())));
            }
            NodeSql sql = replicas.getFirst();
            System.err.println("filling the table");
            fill(replicas, options.rowCount);
            System.err.println("moving a copy of it to S3");
            long tableBytes = copyToS3(replicas);

            Verdicts verdicts = new Verdicts();
            verdicts.atMost("copies in the bucket, with " + REPLICAS + " replicas",
                    (double) bucket.sizeBytes() / tableBytes, MOST_COPIES);
            verdicts.atMost("per cent of the bytes fetched for one column in twenty",
                    fetchedPercent(sql, tableBytes), MOST_FETCHED_PERCENT);

            TimedTable cold = new TimedTable(nodes.getFirst(), sql, "cold");
            TimedTable local = new TimedTable(nodes.getFirst(), sql, "local");
            List<TimedTable> tables = new ArrayList<>(List.of(cold, local));
            if (options.against != null) {
                tables.add(earlier(Distribution.ofBuild(options.against), options, scratch, teardown));
            }
            timeWarm(tables, sql, options.rounds);
            List<Double> warm = compare("cold", cold, "local", local);
            verdicts.atMost("time with a warm cache by local time, worst query",
                    warm.stream().mapToDouble(ratio -> ratio).max().orElseThrow(), MOST_WARM_TIME);
            if (options.against != null) {
                List<Double> ratios = compare("local", local, "earlier", tables.getLast());
                verdicts.atMost("local time by that of the earlier build, geometric mean",
                        Math.exp(ratios.stream().mapToDouble(Math::log).average().orElseThrow()), MOST_LOCAL_TIME);
            }
            return verdicts.print();
        }
    }

    /** One merged part, and a newer one that replaces each tenth row, so that FINAL has work. */
    private static void fill(List<NodeSql> replicas, int rowCount) throws IOException, InterruptedException {
        NodeSql first = replicas.getFirst();
        String insert = "INSERT INTO local SELECT " + columns().stream()
                .map(column -> column[2])
                .collect(Collectors.joining(", ")) + " FROM numbers(" + rowCount + ")";
        first.run(create("local"));
        first.run(insert);
        first.run("OPTIMIZE TABLE local FINAL");
        stopMerges(replicas, "local");
        first.run(insert + " WHERE number % 10 = 0");
    }

    /** Name, type and value. */
    private static List<String[]> columns() {
        return Scripts.lines("cold-columns.tsv").stream().map(line -> line.split("\t", -1)).toList();
    }

    /** The DDL names the codec that merges and moves use, or the newer part would have LZ4 in one table only. */
    private static String create(String table) {
        return columns().stream()
                .map(column -> column[0] + " " + column[1] + " CODEC(ZSTD)")
                .collect(Collectors.joining(", ", "CREATE TABLE " + table + " (",
                        ") ENGINE = ReplacingMergeTree ORDER BY id"));
    }

    private static void stopMerges(List<NodeSql> replicas, String table) throws IOException, InterruptedException {
        for (NodeSql replica : replicas) {
            replica.run("SYSTEM SYNC REPLICA " + table);
            replica.run("SYSTEM STOP MERGES " + table);
        }
    }

    /** Returns the size of the copy's parts, once every replica reads them from S3. */
    private static long copyToS3(List<NodeSql> replicas) throws IOException, InterruptedException {
        NodeSql first = replicas.getFirst();
        first.run(create("cold") + " SETTINGS storage_policy = 'tiers'");
        stopMerges(replicas, "cold");
        first.run("ALTER TABLE cold ATTACH PARTITION tuple() FROM local");
        first.run("ALTER TABLE cold MOVE PARTITION tuple() TO VOLUME 'cold'");
        TimedAnswer expected = Server.of(first).ask(ONE_COLUMN + "local");
        for (NodeSql replica : replicas) {
            replica.run("SYSTEM SYNC REPLICA cold");
            Server.of(replica).ask(ONE_COLUMN + "cold").demandAgreement(expected, ONE_COLUMN + "cold");
            if (event(replica, "ReadBufferFromS3Bytes") == 0 || partBytes(replica, "disk_name = 'default'") > 0) {
                throw new CommandException("a replica still reads the moved parts from its disk");
            }
        }
        return partBytes(first, "1");
    }

    private static long partBytes(NodeSql sql, String condition) throws IOException, InterruptedException {
        return sql.numbers("SELECT sum(bytes_on_disk) FROM system.parts WHERE active AND table = 'cold' AND "
                + condition).getFirst();
    }

    private static long event(NodeSql sql, String name) throws IOException, InterruptedException {
        return sql.numbers("SELECT sum(value) FROM system.events WHERE event = '" + name + "'").getFirst();
    }

    private static double fetchedPercent(NodeSql sql, long tableBytes) throws IOException, InterruptedException {
        sql.run("SYSTEM DROP FILESYSTEM CACHE");
        long requests = -event(sql, "DiskS3GetObject");
        long bytes = -event(sql, "ReadBufferFromS3Bytes");
        double elapsedMs = Server.of(sql).ask(ONE_COLUMN + "cold").elapsedMs();
        requests += event(sql, "DiskS3GetObject");
        bytes += event(sql, "ReadBufferFromS3Bytes");
        long columnBytes = sql
                .numbers("SELECT data_compressed_bytes FROM system.columns WHERE table = 'cold' AND name = 'amount'")
                .getFirst();
        System.out.printf(Locale.ROOT, """
                The table has %.1f MB, and the column %.1f MB. With an empty cache, its sum fetched %.1f MB in %d \
                requests, and took %.0f ms.%n%n""", tableBytes / 1e6, columnBytes / 1e6, bytes / 1e6, requests,
                elapsedMs);
        return 100.0 * bytes / tableBytes;
    }

    private static TimedTable earlier(Distribution build, Options options, Scratch scratch, Teardown teardown)
            throws IOException, InterruptedException {
        System.err.println("filling the table in the earlier build");
        FreshNode node = FreshNode.start(new FreshNode.Options(build, options.node.heap(), options.node.jvmOptions),
                BLOCK_CACHE_YAML, scratch.sub("earlier"), teardown);
        node.awaitReady();
        NodeSql sql = teardown.add(new NodeSql(node.http()));
        fill(List.of(sql), options.rowCount);
        return new TimedTable(node, sql, "local");
    }

    private static void timeWarm(List<TimedTable> tables, NodeSql sql, int rounds)
            throws IOException, InterruptedException {
        System.err.println("warming up");
        TimedTable.takeTurns(tables, Math.ceilDiv(rounds, 2));
        tables.forEach(TimedTable::forget);
        long requests = event(sql, "DiskS3GetObject");
        System.err.println("timing the queries");
        TimedTable.takeTurns(tables, rounds);
        if (event(sql, "DiskS3GetObject") > requests) {
            throw new CommandException(
                    "queries read from S3 after the warm-up. Has the cache's disk room for the table?");
        }
    }

    /** Prints a row for each query and state of the memory, and returns the ratios of their times. */
    private static List<Double> compare(String name, TimedTable table, String otherName, TimedTable other) {
        TextTable text = TextTable
                .markdown(List.of("query", "run", name + " ms", otherName + " ms", "ratio", "CPU ratio"));
        List<Double> ratios = new ArrayList<>();
        table.series().forEach((run, times) -> {
            TimedTable.Times others = other.timesOf(run);
            ratios.add(times.medianMs() / others.medianMs());
            text.row(
                    List.of(run.title(), run.isRepeated() ? "repeated" : "from disk", Numbers.decimal(times.medianMs()),
                            Numbers.decimal(others.medianMs()), Numbers.decimal(ratios.getLast()),
                            Numbers.decimal(times.cpuSeconds() / others.cpuSeconds())));
        });
        text.print(System.out);
        System.out.println();
        return ratios;
    }
}
