package io.millrace.jmh.scale;

import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.Verdicts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs the trials that are asked for, and prints their figures beside the targets. See {@code jmh/README.md}. */
public final class Scale {
    private enum Trial {
        PARTS, HISTORY, COLD, SCRUB, THREADS, CONSUMERS, DISTANCE, MERGES
    }

    private Scale() {}

    @Command(name = "./jmh/run scale", description = """
            Measures whether a node's costs grow with what it holds or with the machine. Each
            trial starts nodes of its own, and runs at a usual size and at ten times it:

              parts      a small INSERT, and the start, beside 5,000 and 50,000 parts
              history    a query of one day in 300 and 3,000 days, against 20
              cold       the same with the parts in S3 (needs cluster-tests/run install-seaweedfs)
              scrub      what an idle node reads beside a part of 30 and 300 MB
              threads    the busiest thread's share for one topic partition on 16 cores
              consumers  parts for a million rows with 3 and 32 consumers, against one
              distance   the rate of ingestion from a broker 3 and 30 ms away
              merges     the replicas' shares of the merges of one table partition

            All of them take about twenty minutes. The exit status is 1 if a target is missed.
            """)
    private static final class Options {
        @Parameters(paramLabel = "TRIAL", description = "which to run (all)")
        List<String> trials = new ArrayList<>();
        @Option(names = "--shrink", paramLabel = "N", description = "divides parts, days and messages by N, for a quick look")
        @Within(least = 1, most = 100)
        int shrink = 1;
        @Mixin
        final NodeOptions nodes = new NodeOptions(null);
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, Scale::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        List<Trial> trials = options.trials.isEmpty() ? List.of(Trial.values())
                : options.trials.stream().map(Scale::named).toList();
        Verdicts verdicts = new Verdicts();
        try (Teardown teardown = new Teardown()) {
            Bench bench = new Bench(options.nodes, options.shrink, teardown.add(Scratch.of(options.nodes.keep)),
                    teardown, verdicts);
            IngestTrials ingestion = new IngestTrials(bench);
            for (Trial trial : trials) {
                System.err.println("trial " + trial.name().toLowerCase(Locale.ROOT));
                switch (trial) {
                    case PARTS -> new ManyParts(bench).run();
                    case HISTORY -> new LongHistory(bench, false).run();
                    case COLD -> new LongHistory(bench, true).run();
                    case SCRUB -> new IdleReads(bench).run();
                    case THREADS -> ingestion.threads();
                    case CONSUMERS -> ingestion.consumers();
                    case DISTANCE -> ingestion.distance();
                    case MERGES -> new MergeShares(bench).run();
                }
            }
        }
        return verdicts.print();
    }

    private static Trial named(String name) {
        return Stream.of(Trial.values())
                .filter(trial -> trial.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> new CommandException("there is no trial '" + name + "'; --help lists them"));
    }
}
