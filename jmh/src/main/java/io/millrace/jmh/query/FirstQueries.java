package io.millrace.jmh.query;

import io.millrace.api.terminal.TextTable;
import io.millrace.api.terminal.Within;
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
import io.millrace.jmh.workload.EncodedEvents;
import io.millrace.jmh.workload.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code ./jmh/run first-queries}: how much longer a query takes the first time, in a node that has only ingested. */
public final class FirstQueries {
    /** Also the name of the table. */
    private static final String TOPIC = "events";
    private static final Duration DEADLINE = Duration.ofMinutes(15);
    private static final int LATER_RUNS = 5;
    private static final double MOST_RATIO = 2;

    private FirstQueries() {}

    @Command(name = "./jmh/run first-queries", description = """
            A new node reads a topic of GitHub events, and finishes its merges. Then it runs ten
            queries of a dashboard, each six times. Prints the first time of each, the best one, and
            their ratio. The condition cache is off, so that all runs read the same granules.
            The exit status is 1 if a ratio is over 2. It takes three minutes.
            """)
    private static final class Options {
        @Option(names = "--count", paramLabel = "N", description = "messages in the topic")
        @Within(least = 1000, most = 1_000_000_000)
        long count = 5_000_000;

        @Mixin
        final NodeOptions node = new NodeOptions(null);
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, FirstQueries::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            LocalCluster services = options.node.services(scratch, teardown);
            services.startServices(System.err::println);
            new FilledTopic(Workload.GITHUB, TOPIC, 4, options.count, "lz4").fill(services.bootstrap(), DEADLINE,
                    System.err::println);
            FreshNode node = FreshNode.start(options.node.fresh(), scratch.sub("node"), teardown);
            NodeSql sql = teardown.add(new NodeSql(node.http()));
            TopicReading reading = TopicReading.of(EncodedEvents.json(Workload.GITHUB), "default", TOPIC,
                    services.bootstrap(), TOPIC, List.of(), options.count, DEADLINE);
            reading.prepare(sql);
            var _ = reading.read(sql, node::demandAlive);
            System.err.println("waiting for merges");
            Server.awaitMerges(List.of(Server.of(sql)));
            return compare(Server.of(sql));
        }
    }

    private static int compare(Server node) throws IOException, InterruptedException {
        TextTable table = TextTable.markdown(List.of("query", "first ms", "best ms", "ratio"));
        List<Double> ratios = new ArrayList<>();
        for (String panel : Scripts.lines("panels.sql")) {
            String query = panel + " SETTINGS use_query_condition_cache = 0";
            double firstMs = node.ask(query).elapsedMs();
            double bestMs = firstMs;
            for (int run = 0; run < LATER_RUNS; run++) {
                bestMs = Math.min(bestMs, node.ask(query).elapsedMs());
            }
            ratios.add(firstMs / bestMs);
            table.row(List.of(panel, Numbers.whole(firstMs), Numbers.whole(bestMs), Numbers.decimal(ratios.getLast())));
        }
        table.print(System.out);
        System.out.println();
        Verdicts verdicts = new Verdicts();
        verdicts.add("first run by best, median", Spread.of(ratios).median());
        verdicts.atMost("first run by best, the worst query", Spread.of(ratios).most(), MOST_RATIO);
        return verdicts.print();
    }
}
