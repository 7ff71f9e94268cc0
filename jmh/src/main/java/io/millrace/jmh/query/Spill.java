package io.millrace.jmh.query;

import io.millrace.api.terminal.TextTable;
import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.deploy.produce.Topics;
import io.millrace.jmh.measure.HeapSize;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.Wait;
import io.millrace.jmh.workload.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code ./jmh/run spill}: queries that are far larger than the heap, while the node ingests. The table's {@code k} is a
 * permutation of its {@code id}, so each query can count its rows and the wrong ones among them.
 */
public final class Spill {
    private static final String TOPIC = "events";
    private static final int PARTITION_COUNT = 4;
    private static final Duration CATCH_UP = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(500);

    private Spill() {}

    @Command(name = "./jmh/run spill", description = """
            A node with a heap of 512 MB reads 10,000 GitHub events a second from a topic. Meanwhile
            it groups, sorts and joins 50 million rows whose keys all differ, and each answer is
            checked. With --clickbench it then runs ClickBench's 43 queries on ten million rows.
            The exit status is 1 if a query fails or is wrong, or if an event is lost or doubled.
            It takes three minutes and 4 GB of disk, or twice that with --clickbench.
            """)
    private static final class Options {
        @Option(names = "--rows", paramLabel = "N", description = "to group, sort and join")
        @Within(least = 1, most = 1_000_000_000)
        long rowCount = 50_000_000;
        @Option(names = "--clickbench", paramLabel = "DIR", description = "a copy of github.com/ClickHouse/ClickBench")
        @Nullable
        Path clickBench;
        @Option(names = "--clickbench-rows", paramLabel = "N", description = "in ClickBench's table")
        @Within(least = 1, most = 100_000_000)
        int hitCount = 10_000_000;
        @Mixin
        final NodeOptions node = new NodeOptions(HeapSize.SCRIPT_DEFAULT);
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, Spill::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        ClickBenchFiles clickBench = options.clickBench == null ? null : ClickBenchFiles.read(options.clickBench);
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            LocalCluster services = options.node.services(scratch, teardown);
            services.startServices(System.err::println);
            Topics.ensure(services.bootstrap(), TOPIC, PARTITION_COUNT);
            Server node = Server.startNode(options.node, scratch, teardown);
            System.err.println("filling the tables");
            node.run(Scripts.lines("permutation.sql", options.rowCount));
            if (clickBench != null) {
                List<String> fill = clickBench.fill(WebRows.WEB, options.hitCount);
                // The usual blocks of 105 columns take 200 MB, which is nearly all that statements get.
                node.run(List.of(fill.getFirst(), fill.getLast() + " SETTINGS max_block_size = 8192"));
            }
            node.run(List.of(Workload.GITHUB.createTarget(TOPIC),
                    Workload.GITHUB.createQueue("queue", services.bootstrap(), TOPIC,
                            List.of("kafka_flush_interval_ms = 1000")),
                    Workload.createView("view", TOPIC, "queue")));
            SteadyProducer producer = teardown.add(new SteadyProducer(services.bootstrap(), TOPIC, PARTITION_COUNT));
            awaitIngested(node, 1);
            TextTable table = TextTable.markdown(List.of("query", "seconds", "events ingested a second"));
            for (String line : Scripts.lines("spilling.tsv", options.rowCount)) {
                String[] cells = line.split("\t", 2);
                table.row(timed(node, cells[0], () -> node.ask(cells[1])
                        .demandAgreement(new TimedAnswer(options.rowCount + "\t0\n", 0), cells[1])));
            }
            if (clickBench != null) {
                table.row(timed(node, "ClickBench's " + clickBench.queries().size(),
                        () -> node.run(clickBench.queries())));
            }
            table.print(System.out);
            long sentCount = producer.finish();
            long ingested = awaitIngested(node, sentCount);
            if (ingested != sentCount) {
                throw new CommandException("the table has " + ingested + " rows of " + sentCount + " events");
            }
            System.out.println("All answers are right, and the table has the " + Numbers.whole(sentCount)
                    + " events that were sent.");
            return Tool.OK;
        }
    }

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    /** A row of the output. */
    private static List<String> timed(Server node, String title, Work work) throws IOException, InterruptedException {
        System.err.println(title);
        long before = ingested(node);
        long startNs = System.nanoTime();
        work.run();
        double seconds = (System.nanoTime() - startNs) / 1e9;
        return List.of(title, Numbers.decimal(seconds), Numbers.whole((ingested(node) - before) / seconds));
    }

    private static long awaitIngested(Server node, long leastCount) throws IOException, InterruptedException {
        Wait.until(leastCount + " rows in " + TOPIC, CATCH_UP, POLL, () -> ingested(node) >= leastCount);
        return ingested(node);
    }

    private static long ingested(Server node) throws IOException, InterruptedException {
        return Long.parseLong(node.ask("SELECT count() FROM " + TOPIC).rows().strip());
    }
}
