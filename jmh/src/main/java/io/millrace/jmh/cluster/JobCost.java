package io.millrace.jmh.cluster;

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
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.TopicReading;
import io.millrace.jmh.measure.Verdicts;
import io.millrace.jmh.measure.Wait;
import io.millrace.jmh.workload.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures jobs against INSERT … SELECT, and beside ingestion. See {@code jmh/README.md}. Owned by one thread. */
public final class JobCost {
    private static final Workload WORKLOAD = Workload.GITHUB;
    private static final String TOPIC = "events";
    private static final Duration DEADLINE = Duration.ofMinutes(15);
    private static final int LEAST_ROUNDS = 2;
    /** Short statements are repeated for so long, until their code is compiled. */
    private static final double LEAST_SECONDS = 60;
    private static final int INGESTION_TURNS = 3;
    /** A short job is repeated until it has given as many. */
    private static final int HEAP_SAMPLES = 20;
    private static final String NO_WAIT = " SETTINGS wait_for_job = 0";
    private static final String REPROCESS = "REPROCESS VIEW filled PARTITION ALL";
    private static final String REBUILD = "REBUILD TABLE $table ORDER BY (actor_login, created_at)";
    private static final List<String> COPY_OF_HISTORY = List.of("CREATE TABLE filled AS history",
            "ALTER TABLE filled ATTACH PARTITION tuple() FROM history");

    /** A view of {@code $source}. */
    private record Shape(String title, String engine, String query) {
        String of(String source) {
            return query.replace("$source", source);
        }
    }

    /** One way to fill the table {@code filled}. */
    private record Fill(List<String> before, String timed) {}

    private static final Shape ROLL_UP = new Shape("roll-up", "SummingMergeTree ORDER BY (day, repo_name)",
            "SELECT toDate(created_at) AS day, repo_name, count() AS events FROM $source GROUP BY day, repo_name");
    private static final Shape COPY = new Shape("copy with another key", "MergeTree ORDER BY (actor_login, created_at)",
            "SELECT * FROM $source");

    @Command(name = "./jmh/run jobs", description = """
            One node runs POPULATE, REBUILD and REPROCESS, and an INSERT SELECT of the same rows.
            It notes the memory of a job, and of one with a tenth of the rows.
            Then it reads a backlog from Kafka, alone and while a job copies that very table.
            Last, it takes one small INSERT after the other while each kind of job runs and ends.
            """)
    private static final class Options {
        @Option(names = "--count", paramLabel = "N", description = "GitHub events in the table, and in the backlog")
        @Within(least = 1, most = 1_000_000_000)
        long count = 5_000_000;
        @Mixin
        final NodeOptions node = new NodeOptions(null);
    }

    private final FreshNode node;
    private final NodeSql sql;
    private final String bootstrap;
    private final long rowCount;

    private JobCost(FreshNode node, NodeSql sql, String bootstrap, long rowCount) {
        this.node = node;
        this.sql = sql;
        this.bootstrap = bootstrap;
        this.rowCount = rowCount;
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, JobCost::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            LocalCluster services = options.node.services(scratch, teardown);
            services.startServices(System.err::println);
            new FilledTopic(WORKLOAD, TOPIC, 4, options.count, "lz4").fill(services.bootstrap(), DEADLINE,
                    System.err::println);
            FreshNode node = FreshNode.start(options.node.fresh(), scratch.sub("node"), teardown);
            try (NodeSql sql = new NodeSql(node.http())) {
                return new JobCost(node, sql, services.bootstrap(), options.count).measure();
            }
        }
    }

    private int measure() throws IOException, InterruptedException {
        Verdicts verdicts = new Verdicts();
        var _ = ingest("history", false);
        compareTimes(ROLL_UP, verdicts);
        compareTimes(COPY, verdicts);
        verdicts.atMost("memory of a job, by that with a tenth of the rows", growthOfMemory(), 1.3);
        verdicts.atLeast("rate of ingestion beside a job, by that alone", keptShareOfIngestion(), 0.7);
        sql.run("ALTER TABLE history RESET SETTING max_bytes_to_merge_at_max_space_in_pool");
        for (String job : List.of(populate(ROLL_UP, "history"), REPROCESS, REBUILD.replace("$table", "history"))) {
            verdicts.atMost(
                    "seconds of the slowest small INSERT during "
                            + (job.startsWith("CREATE") ? "POPULATE" : job.split(" ", 2)[0]),
                    slowestInsertSeconds(job), 1);
        }
        return verdicts.print();
    }

    private static String populate(Shape shape, String source) {
        return "CREATE MATERIALIZED VIEW filled ENGINE = " + shape.engine() + " POPULATE AS " + shape.of(source);
    }

    private void compareTimes(Shape shape, Verdicts verdicts) throws IOException, InterruptedException {
        String query = "CREATE TABLE filled ENGINE = " + shape.engine() + " AS " + shape.of("history");
        Fill insert = new Fill(List.of(), query);
        Fill populate = new Fill(List.of(), populate(shape, "history"));
        Fill reprocess = new Fill(List.of(populate(shape, "history").replace("POPULATE", "")), REPROCESS);
        Fill rebuild = new Fill(COPY_OF_HISTORY, REBUILD.replace("$table", "filled"));
        Map<Fill, Double> seconds = bestSeconds(
                shape.equals(COPY) ? List.of(insert, populate, reprocess, rebuild)
                        : List.of(insert, populate, reprocess));
        ToDoubleFunction<Fill> best = fill -> Objects.requireNonNull(seconds.get(fill));
        double inserted = best.applyAsDouble(insert);
        verdicts.add(shape.title() + ": seconds of INSERT SELECT", inserted);
        verdicts.atMost(shape.title() + ": time of POPULATE by that", best.applyAsDouble(populate) / inserted, 1.3);
        verdicts.atMost(shape.title() + ": time of REPROCESS by that", best.applyAsDouble(reprocess) / inserted, 1.3);
        if (shape.equals(COPY)) {
            verdicts.atMost(shape.title() + ": time of REBUILD by that", best.applyAsDouble(rebuild) / inserted, 1.3);
        }
    }

    /** They take turns, because the node gets warmer and the machine's speed drifts. */
    private Map<Fill, Double> bestSeconds(List<Fill> fills) throws IOException, InterruptedException {
        Map<Fill, Double> best = new HashMap<>();
        double total = 0;
        for (int round = 0; round < LEAST_ROUNDS || total < LEAST_SECONDS; round++) {
            for (Fill fill : fills) {
                double seconds = secondsOf(fill);
                best.merge(fill, seconds, Math::min);
                total += seconds;
            }
        }
        return best;
    }

    private double secondsOf(Fill fill) throws IOException, InterruptedException {
        for (String statement : fill.before()) {
            sql.run(statement);
        }
        long startNs = System.nanoTime();
        sql.run(fill.timed());
        double seconds = (System.nanoTime() - startNs) / 1e9;
        System.err.println(Numbers.decimal(seconds) + " s: " + fill.timed());
        sql.run("DROP TABLE filled SYNC");
        return seconds;
    }

    /** The median of several turns. */
    private double keptShareOfIngestion() throws IOException, InterruptedException {
        double[] shares = new double[INGESTION_TURNS];
        for (int turn = 0; turn < shares.length; turn++) {
            double alone = ingest("alone" + turn, false);
            shares[turn] = ingest("beside" + turn, true) / alone;
            sql.run("DROP TABLE alone" + turn + ", beside" + turn + " SYNC");
        }
        Arrays.sort(shares);
        return shares[shares.length / 2];
    }

    /** The smaller table too must have more batches than a job holds at once. */
    private double growthOfMemory() throws IOException, InterruptedException {
        sql.run("CREATE TABLE tenth AS history");
        sql.run("INSERT INTO tenth SELECT * FROM history LIMIT " + rowCount / 5);
        sql.run("CREATE TABLE twice AS history");
        for (int i = 0; i < 2; i++) {
            sql.run("ALTER TABLE twice ATTACH PARTITION tuple() FROM history");
        }
        double growth = (double) peakBytes("twice") / peakBytes("tenth");
        sql.run("DROP TABLE twice, tenth SYNC");
        return growth;
    }

    /** The most heap that outlasts a full collection while a job copies the table, without merges. */
    private long peakBytes(String source) throws IOException, InterruptedException {
        long peak = 0;
        for (int samples = 0; samples < HEAP_SAMPLES;) {
            sql.run(populate(COPY, source).replace(" POPULATE",
                    " SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0 POPULATE") + NO_WAIT);
            do {
                peak = Math.max(peak, node.liveHeapBytes());
                samples++;
            } while (isJobRunning());
            sql.run("DROP TABLE filled SYNC");
        }
        System.err.println(Numbers.whole(peak) + " bytes of live heap at most for " + source);
        return peak;
    }

    /** Returns the steady rate. All tables but the first begin with the first one's rows. */
    private double ingest(String table, boolean hasJob) throws IOException, InterruptedException {
        TopicReading reading = new TopicReading("default", table,
                WORKLOAD.createTarget("$target") + " SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0",
                Workload.createQueue("$queue", WORKLOAD.columns(), bootstrap, TOPIC, table, "JSONEachRow", List.of()),
                rowCount, DEADLINE);
        reading.prepare(sql);
        long before = table.equals("history") ? 0 : rowCount;
        if (before > 0) {
            sql.run("ALTER TABLE " + table + " ATTACH PARTITION tuple() FROM history");
        }
        if (hasJob) {
            sql.run(populate(COPY, table) + NO_WAIT);
        }
        double rate = reading.read(sql, node::demandAlive, () -> count(table) - before).steadyRowsPerSecond();
        System.err.println(table + ": " + Numbers.whole(rate) + " rows/s");
        if (hasJob) {
            Wait.until("the job has ended", DEADLINE, Duration.ofMillis(200), () -> !isJobRunning());
            demandEqual(count("filled"), count(table));
            sql.run("DROP TABLE filled SYNC");
        }
        reading.stop(sql);
        return rate;
    }

    private double slowestInsertSeconds(String job) throws IOException, InterruptedException {
        sql.run(job + NO_WAIT);
        long slowestNs = 0;
        do {
            long startNs = System.nanoTime();
            sql.run("INSERT INTO history (repo_name) VALUES ('small')");
            slowestNs = Math.max(slowestNs, System.nanoTime() - startNs);
        } while (isJobRunning());
        if (count("system.jobs WHERE status != 'done'") > 0) {
            throw new CommandException("a job has failed; the end of the log:\n" + node.explain());
        }
        demandEqual(sql.numbers("SELECT sum(events) FROM filled").getFirst(), count("history"));
        return slowestNs / 1e9;
    }

    private boolean isJobRunning() throws IOException, InterruptedException {
        return count("system.jobs WHERE status = 'running'") > 0;
    }

    private long count(String table) throws IOException, InterruptedException {
        return sql.numbers("SELECT count() FROM " + table).getFirst();
    }

    private static void demandEqual(long inView, long inSource) {
        if (inView != inSource) {
            throw new CommandException("the view has " + inView + " rows of " + inSource);
        }
    }
}
