package io.millrace.jmh.query;

import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.Verdicts;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code ./jmh/run keys}. See {@code jmh/README.md}. Owned by one thread. */
public final class FinalCost {
    private static final String NO_MERGES = " SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0";
    private static final String QUERY = "SELECT kind, count(), sum(amount) FROM %s GROUP BY kind ORDER BY kind";
    private static final Duration TIMING = Duration.ofSeconds(6);
    private static final int WARM_ROUNDS = 3;
    private static final int UPDATE_BLOCK_ROWS = 500_000;
    private static final int UPDATE_BLOCKS = 60;

    @Command(name = "./jmh/run keys", description = """
            One node and ClickHouse answer a GROUP BY with FINAL over a ReplacingMergeTree with unmerged updates.
            The node does so again while updates arrive, and over a SummingMergeTree on one thread and on all.
            Last, it takes random updates into a large table, without a reader and with one that uses FINAL.
            """)
    private static final class Options {
        @Option(names = "--rows", paramLabel = "N", description = "keys of the table that is queried. A quarter as many updates follow")
        @Within(least = 40, most = 1_000_000_000)
        long rowCount = 4_000_000;
        @Option(names = "--keys", paramLabel = "N", description = "of the large table")
        @Within(least = 1, most = 1_000_000_000)
        long keyCount = 50_000_000;
        @Mixin
        final NodeOptions node = new NodeOptions(null);
    }

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    private final Options options;
    private final Server ours;
    /** For the statements of a second thread. */
    private final Server beside;
    private final Verdicts verdicts = new Verdicts();
    private final AtomicLong versions = new AtomicLong(100);

    private FinalCost(Options options, Server ours, Server beside) {
        this.options = options;
        this.ours = ours;
        this.beside = beside;
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, FinalCost::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            Server theirs = Server.startClickHouse(scratch, teardown);
            URI node = FreshNode.start(options.node.fresh(), scratch.sub("node"), teardown).http();
            FinalCost cost = new FinalCost(options, Server.of(teardown.add(new NodeSql(node))),
                    Server.of(teardown.add(new NodeSql(node))));
            cost.measureAtRest(theirs);
            cost.measureUnderUpdates();
            cost.measureInserts();
            return cost.verdicts.print();
        }
    }

    private static List<String> create(String table, String engine, long keyCount) {
        return List.of(
                "CREATE TABLE " + table + " (id UInt64, version UInt32, kind UInt8, amount UInt32) ENGINE = " + engine
                        + " ORDER BY id" + NO_MERGES,
                "INSERT INTO " + table
                        + " SELECT number, 0, cityHash64(number) % 100, cityHash64(number, 0) % 10000 FROM numbers("
                        + keyCount + ")",
                "OPTIMIZE TABLE " + table + " FINAL");
    }

    private static String update(String table, long version, long rowCount, long keyCount) {
        return "INSERT INTO %1$s SELECT cityHash64(number, %2$d) %% %4$d AS id, %2$d, cityHash64(id) %% 100, cityHash64(id, %2$d) %% 10000 FROM numbers(%3$d)"
                .formatted(table, version, rowCount, keyCount);
    }

    private void fill(Server server, String table, String engine) throws IOException, InterruptedException {
        System.err.println("filling " + table);
        server.run(create(table, engine, options.rowCount));
        for (int version = 1; version <= 10; version++) {
            server.ask(update(table, version, options.rowCount / 40, options.rowCount));
        }
    }

    private void measureAtRest(Server theirs) throws IOException, InterruptedException {
        fill(theirs, "keyed", "ReplacingMergeTree(version)");
        fill(ours, "keyed", "ReplacingMergeTree(version)");
        fill(ours, "plain", "MergeTree");
        fill(ours, "summed", "SummingMergeTree(amount)");
        String query = QUERY.formatted("keyed FINAL");
        double merging = medianMs(ours,
                query + " SETTINGS max_threads = 1, min_rows_for_final_masks = " + Long.MAX_VALUE);
        TimedAnswer first = ours.ask(query);
        if (!first.rows().equals(theirs.ask(query).rows())) {
            throw new CommandException("ClickHouse has another answer to " + query);
        }
        List<Double> both = mediansMs(ours, List.of(QUERY.formatted("plain"), query), Duration.ZERO);
        double plain = both.getFirst();
        double masked = both.getLast();
        verdicts.add("milliseconds on a plain table with the same inserts", plain);
        verdicts.add("time of FINAL that merges on one thread, by that", merging / plain);
        verdicts.add("time of the first FINAL, which makes the masks, by that", first.elapsedMs() / plain);
        verdicts.atMost("time of FINAL by that", masked / plain, 1.3);
        verdicts.atMost("time of FINAL by ClickHouse's", masked / medianMs(theirs, query), 0.5);
        String sums = QUERY.formatted("summed FINAL");
        verdicts.add("time of FINAL on a SummingMergeTree, by that on one thread",
                medianMs(ours, sums) / medianMs(ours, sums + " SETTINGS max_threads = 1"));
    }

    /** The tables merge as usual, and take turns. In the first round the JIT still compiles the look-ups, on one of the cores. */
    private void measureUnderUpdates() throws IOException, InterruptedException {
        for (String table : List.of("plain", "keyed")) {
            ours.ask("ALTER TABLE " + table + " RESET SETTING max_bytes_to_merge_at_max_space_in_pool");
        }
        List<Double> ratios = new ArrayList<>();
        for (int round = 0; round <= WARM_ROUNDS; round++) {
            double plain = msUnderUpdates("plain", "");
            ratios.add(msUnderUpdates("keyed", " FINAL") / plain);
        }
        verdicts.atMost("time of FINAL by that on a plain table, with 10,000 updates a second",
                ratios.stream().skip(1).sorted().toList().get(WARM_ROUNDS / 2), 2);
        verdicts.add("the same in the first seconds of such updates", ratios.getFirst());
    }

    /** The table gets a thousand rows ten times a second while it is timed. */
    private double msUnderUpdates(String table, String modifier) throws IOException, InterruptedException {
        Server.awaitMerges(List.of(ours));
        List<Double> time = new ArrayList<>();
        repeatBeside(() -> update(table, versions.incrementAndGet(), 1000, options.rowCount), Duration.ofMillis(100),
                () -> time.add(medianMs(ours, QUERY.formatted(table + modifier), Duration.ofMillis(200))));
        return time.getFirst();
    }

    private void measureInserts() throws IOException, InterruptedException {
        System.err.println("filling large");
        ours.run(create("large", "ReplacingMergeTree(version)", options.keyCount));
        ours.run(List.of("CREATE TABLE unread AS large", "ALTER TABLE unread ATTACH PARTITION tuple() FROM large"));
        String reading = "SELECT count() FROM large FINAL";
        ours.ask(reading);
        AtomicLong readNs = new AtomicLong();
        // This comes first, so code that is not compiled yet counts against the masks.
        repeatBeside(() -> reading, Duration.ofSeconds(5), () -> readNs.set(updateNs("large")));
        ours.ask("DROP TABLE large SYNC");
        verdicts.atLeast("rate of updates beside a FINAL every 5 s, by that alone",
                (double) updateNs("unread") / readNs.get(), 0.7);
    }

    private long updateNs(String table) throws IOException, InterruptedException {
        ours.ask("ALTER TABLE " + table + " RESET SETTING max_bytes_to_merge_at_max_space_in_pool");
        long startNs = System.nanoTime();
        for (int block = 0; block < UPDATE_BLOCKS; block++) {
            ours.ask(update(table, versions.incrementAndGet(), UPDATE_BLOCK_ROWS, options.keyCount));
        }
        long ns = System.nanoTime() - startNs;
        System.err.println(table + ": " + Numbers.whole(1e9 * UPDATE_BLOCKS * UPDATE_BLOCK_ROWS / ns) + " updates/s");
        return ns;
    }

    private void repeatBeside(Supplier<String> statement, Duration interval, Work work)
            throws IOException, InterruptedException {
        CountDownLatch end = new CountDownLatch(1);
        FutureTask<Boolean> repeats = new FutureTask<>(() -> {
            for (long dueNs = System.nanoTime(); !end.await(dueNs - System.nanoTime(),
                    TimeUnit.NANOSECONDS); dueNs += interval.toNanos()) {
                beside.ask(statement.get());
            }
            return true;
        });
        Thread.ofPlatform().name("beside").start(repeats);
        try {
            work.run();
        } finally {
            end.countDown();
        }
        try {
            repeats.get();
        } catch (ExecutionException e) {
            throw new IOException("a statement beside the measured ones has failed", e.getCause());
        }
    }

    private static double medianMs(Server server, String query) throws IOException, InterruptedException {
        return medianMs(server, query, Duration.ZERO);
    }

    private static double medianMs(Server server, String query, Duration pause)
            throws IOException, InterruptedException {
        return mediansMs(server, List.of(query), pause).getFirst();
    }

    /** Of the second half of each query's runs. They take turns, so they meet the same machine. The pause lets each run meet new parts. */
    private static List<Double> mediansMs(Server server, List<String> queries, Duration pause)
            throws IOException, InterruptedException {
        List<List<Double>> times = queries.stream().<List<Double>> map(_ -> new ArrayList<>()).toList();
        long endNs = System.nanoTime() + queries.size() * TIMING.toNanos();
        while (times.getFirst().size() < 4 || System.nanoTime() - endNs < 0) {
            for (int i = 0; i < queries.size(); i++) {
                times.get(i).add(server.ask(queries.get(i)).elapsedMs());
                Thread.sleep(pause);
            }
        }
        List<Double> medians = new ArrayList<>();
        for (List<Double> all : times) {
            List<Double> warm = all.subList(all.size() / 2, all.size()).stream().sorted().toList();
            System.err.println(Numbers.decimal(warm.get(warm.size() / 2)) + " ms: " + queries.get(medians.size()));
            medians.add(warm.get(warm.size() / 2));
        }
        return medians;
    }
}
