package io.millrace.jmh.query;

import io.millrace.api.terminal.TextTable;
import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code ./jmh/run threads}: large queries on one thread and on several. */
public final class ThreadGain {
    private static final double LEAST_GAIN_OF_TWO = 1.6;

    private ThreadGain() {}

    @Command(name = "./jmh/run threads", description = """
            Times large queries in a new node, with max_threads = 1 and with --threads, in turn.
            Prints the best times and their ratio. The exit status is 1 if an answer differs by a
            single byte, or if a GROUP BY is less than 1.6 times as fast. It takes two minutes.
            """)
    private static final class Options {
        @Option(names = "--threads", paramLabel = "N", description = "to compare with one")
        @Within(least = 2, most = 1024)
        int threadCount = 2;
        @Option(names = "--rows", paramLabel = "N", description = "in the table")
        @Within(least = 1, most = 100_000_000)
        int rowCount = 10_000_000;
        @Option(names = "--rounds", paramLabel = "N", description = "runs of each query")
        @Within(least = 1, most = 1000)
        int rounds = 5;
        @Mixin
        final NodeOptions node = new NodeOptions(null);
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, ThreadGain::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            Server node = Server.startNode(options.node, teardown.add(Scratch.of(options.node.keep)), teardown);
            node.run(Scripts.lines("hits.sql", options.rowCount));
            Server.awaitMerges(List.of(node));
            TextTable table = TextTable
                    .markdown(List.of("query", "one thread ms", options.threadCount + " threads ms", "times as fast"));
            boolean isMet = true;
            for (String query : Scripts.lines("large.sql")) {
                System.err.println(query);
                Race race = Race.of(node, query + " SETTINGS max_threads = 1", node,
                        query + " SETTINGS max_threads = " + options.threadCount, options.rounds);
                if (!race.answer().rows().equals(race.otherAnswer().rows())) {
                    throw new CommandException("the answer depends on the threads: " + query);
                }
                isMet &= !query.contains("GROUP BY") || race.ratio() >= LEAST_GAIN_OF_TWO;
                table.row(List.of(query, Numbers.whole(race.bestMs()), Numbers.whole(race.otherBestMs()),
                        Numbers.decimal(race.ratio())));
            }
            table.print(System.out);
            System.out
                    .println("The target of " + LEAST_GAIN_OF_TWO + " for GROUP BY is " + (isMet ? "met." : "missed."));
            return isMet ? Tool.OK : Tool.FAILED;
        }
    }
}
