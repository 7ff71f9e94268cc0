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
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures POPULATE against INSERT … SELECT, and beside ingestion. See {@code jmh/README.md}. Owned by one thread. */
public final class JobCost {
    private static final Workload WORKLOAD = Workload.GITHUB;
    private static final String TOPIC = "events";
    private static final Duration DEADLINE = Duration.ofMinutes(15);
    private static final int ROUNDS = 2;

    /** A view of {@code $source}. */
    private record Shape(String title, String engine, String query) {
        String of(String source) {
            return query.replace("$source", source);
        }
    }

    private static final Shape ROLL_UP = new Shape("roll-up", "SummingMergeTree ORDER BY (day, repo_name)",
            "SELECT toDate(created_at) AS day, repo_name, count() AS events FROM $source GROUP BY day, repo_name");
    private static final Shape COPY = new Shape("copy with another key", "MergeTree ORDER BY (actor_login, created_at)",
            "SELECT * FROM $source");

    @Command(name = "./jmh/jobs", description = """
            One node fills a view with POPULATE, and a table with INSERT SELECT of the same rows.
            Then it reads a backlog from Kafka, alone and while a job copies that very table.
            Last, it takes one small INSERT after the other while a job runs and ends.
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
        for (Shape shape : List.of(ROLL_UP, COPY)) {
            double inserted = Double.MAX_VALUE;
            double populated = Double.MAX_VALUE;
            for (int round = 0; round < ROUNDS; round++) {
                inserted = Math.min(inserted,
                        seconds("CREATE TABLE filled ENGINE = " + shape.engine() + " AS " + shape.of("history")));
                populated = Math.min(populated, seconds(populate(shape, "history")));
            }
            verdicts.add(shape.title() + ": seconds of INSERT SELECT", inserted);
            verdicts.atMost(shape.title() + ": time of POPULATE by that", populated / inserted, 1.3);
        }
        double alone = ingest("alone", false);
        verdicts.atLeast("rate of ingestion beside a job, by that alone", ingest("beside", true) / alone, 0.7);
        verdicts.atMost("seconds of the slowest small INSERT during a job", slowestInsertSeconds(), 1);
        return verdicts.print();
    }

    private static String populate(Shape shape, String source) {
        return "CREATE MATERIALIZED VIEW filled ENGINE = " + shape.engine() + " POPULATE AS " + shape.of(source);
    }

    private double seconds(String fill) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        sql.run(fill);
        double seconds = (System.nanoTime() - startNs) / 1e9;
        System.err.println(Numbers.decimal(seconds) + " s: " + fill);
        sql.run("DROP TABLE filled SYNC");
        return seconds;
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
            sql.run(populate(COPY, table) + " SETTINGS wait_for_job = 0");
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

    private double slowestInsertSeconds() throws IOException, InterruptedException {
        sql.run("ALTER TABLE history RESET SETTING max_bytes_to_merge_at_max_space_in_pool");
        sql.run(populate(ROLL_UP, "history") + " SETTINGS wait_for_job = 0");
        long slowestNs = 0;
        do {
            long startNs = System.nanoTime();
            sql.run("INSERT INTO history (repo_name) VALUES ('small')");
            slowestNs = Math.max(slowestNs, System.nanoTime() - startNs);
        } while (isJobRunning());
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
