package io.millrace.jmh.query;

import io.millrace.api.terminal.TextTable;
import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.jmh.measure.Arrivals;
import io.millrace.jmh.measure.FilledTopic;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Spread;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.TopicReading;
import io.millrace.jmh.workload.EncodedEvents;
import io.millrace.jmh.workload.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code ./jmh/run dashboards}: how much of its rate ingestion keeps while a dashboard reads its table. */
public final class Dashboards {
    /** Also the name of the table. */
    private static final String TOPIC = "events";
    private static final Duration DEADLINE = Duration.ofMinutes(15);
    private static final double LEAST_SHARE = 0.7;

    /** @param answersMs how long each query took */
    private record Pass(Arrivals arrivals, List<Double> answersMs) {}

    private final FreshNode node;
    private final NodeSql sql;
    private final String bootstrap;
    private final long rowCount;

    private Dashboards(FreshNode node, NodeSql sql, String bootstrap, long rowCount) {
        this.node = node;
        this.sql = sql;
        this.bootstrap = bootstrap;
        this.rowCount = rowCount;
    }

    @Command(name = "./jmh/run dashboards", description = """
            One node reads a topic of GitHub events as fast as it can: once to warm up, then in each
            round alone, and while ten queries read the growing table once a second each. Prints
            both rates, and how long the queries took. The exit status is 1 if ingestion keeps less
            than 70 %% of its rate in the median. It takes three minutes.
            """)
    private static final class Options {
        @Option(names = "--count", paramLabel = "N", description = "messages in the topic")
        @Within(least = 2_000_000, most = 1_000_000_000)
        long count = 5_000_000;
        @Option(names = "--rounds", paramLabel = "N", description = "with and without queries")
        @Within(least = 1, most = 100)
        int rounds = 3;
        @Mixin
        final NodeOptions node = new NodeOptions(null);
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, Dashboards::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            LocalCluster services = options.node.services(scratch, teardown);
            services.startServices(System.err::println);
            new FilledTopic(Workload.GITHUB, TOPIC, 4, options.count, "lz4").fill(services.bootstrap(), DEADLINE,
                    System.err::println);
            FreshNode node = FreshNode.start(options.node.fresh(), scratch.sub("node"), teardown);
            return new Dashboards(node, teardown.add(new NodeSql(node.http())), services.bootstrap(), options.count)
                    .compare(options.rounds);
        }
    }

    private int compare(int rounds) throws IOException, InterruptedException {
        List<String> panels = Scripts.lines("panels.sql");
        read("warm_up", panels);
        TextTable table = TextTable
                .markdown(List.of("rows/s alone", "rows/s beside queries", "ratio", "queries a second", "query ms"));
        List<Double> shares = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            double alone = read("alone_" + round, List.of()).arrivals().steadyRowsPerSecond();
            Pass watched = read("watched_" + round, panels);
            shares.add(watched.arrivals().steadyRowsPerSecond() / alone);
            table.row(List.of(Numbers.whole(alone), Numbers.whole(watched.arrivals().steadyRowsPerSecond()),
                    Numbers.decimal(shares.getLast()),
                    Numbers.decimal(watched.answersMs().size() / watched.arrivals().lastSeconds()),
                    Spread.of(watched.answersMs()).text(Numbers::whole)));
        }
        table.print(System.out);
        Spread kept = Spread.of(shares);
        boolean isMet = kept.median() >= LEAST_SHARE;
        System.out.println(
                "Beside the queries, ingestion keeps " + kept.text(Numbers::decimal) + " of its rate. The target of "
                        + LEAST_SHARE + " is " + (isMet ? "met." : "missed."));
        return isMet ? Tool.OK : Tool.FAILED;
    }

    private Pass read(String group, List<String> panels) throws IOException, InterruptedException {
        System.err.println(group);
        TopicReading reading = TopicReading.of(EncodedEvents.json(Workload.GITHUB), "default", TOPIC, bootstrap, group,
                List.of("kafka_flush_interval_ms = 1000"), rowCount, DEADLINE);
        reading.prepare(sql);
        Pass pass;
        try (Dashboard dashboard = new Dashboard(node.http(), panels)) {
            pass = new Pass(reading.read(sql, node::demandAlive), dashboard.finish());
        }
        reading.finish(sql);
        sql.run("DROP TABLE " + TOPIC + " SYNC"); // its merges must not run beside the next pass
        return pass;
    }
}
