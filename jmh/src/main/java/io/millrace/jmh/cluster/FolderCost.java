package io.millrace.jmh.cluster;

import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.jmh.measure.Distribution;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.MeasuredProcess;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Spread;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.Verdicts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code ./jmh/run folders}. See {@code jmh/README.md}. Owned by one thread. */
public final class FolderCost {
    private static final int PASSES = 5;
    private static final int MESSAGES = 1000;
    private static final int OBJECTS_OF_A_PIPELINE = 5;
    private static final String PIPELINE = """
            CREATE TABLE queue_# (id UInt64, at DateTime, country String, page String, amount UInt32)
            ENGINE = Kafka('${brokers}', 'visits_#', 'visits_#', 'JSONEachRow');
            CREATE TABLE visits_# (id UInt64, at DateTime, country LowCardinality(String), page String, amount UInt32)
            ENGINE = MergeTree PARTITION BY toYYYYMM(at) ORDER BY (country, at);
            CREATE MATERIALIZED VIEW loader_# TO visits_# AS SELECT id, at, upper(country) AS country, page, amount FROM queue_#;
            CREATE TABLE days_# (day Date, country String, amount UInt64) ENGINE = SummingMergeTree ORDER BY (day, country);
            CREATE MATERIALIZED VIEW summing_# TO days_# AS SELECT toDate(at) AS day, country, sum(amount) AS amount FROM visits_# GROUP BY day, country;
            """;

    @Command(name = "./jmh/run folders", description = "Times millrace test of a small pipeline, and millrace plan of a large folder.")
    private static final class Options {
        @Option(names = "--objects", paramLabel = "N", description = "in the large folder")
        @Within(least = OBJECTS_OF_A_PIPELINE, most = 30_000)
        int objects = 1000;

        @Mixin
        final NodeOptions node = new NodeOptions(null);
    }

    private final Distribution distribution;
    private final Path log;
    private final Verdicts verdicts = new Verdicts();

    private FolderCost(Distribution distribution, Path log) {
        this.distribution = distribution;
        this.log = log;
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, FolderCost::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            FolderCost cost = new FolderCost(options.node.distribution(), scratch.sub("commands").resolve("log"));
            cost.measureTest(scratch.sub("small"));
            LocalCluster services = options.node.services(scratch, teardown);
            services.startServices(System.err::println);
            FreshNode node = FreshNode.start(options.node.fresh(), scratch.sub("node"), teardown);
            cost.measurePlans(scratch.sub("large"), options.objects / OBJECTS_OF_A_PIPELINE, services.bootstrap(),
                    node.http());
            return cost.verdicts.print();
        }
    }

    private void measureTest(Path folder) throws IOException, InterruptedException {
        write(folder, PIPELINE, 1, "kafka:9092");
        Files.write(Files.createDirectory(folder.resolve("fixtures")).resolve("visits_0.jsonl"),
                IntStream.range(0, MESSAGES)
                        .mapToObj(n -> "{\"id\":" + n + ",\"at\":" + (1_790_000_000 + 300 * n) + ",\"country\":\"c"
                                + n % 7 + "\",\"page\":\"/\",\"amount\":1}")
                        .toList());
        Path tests = Files.createDirectory(folder.resolve("tests"));
        Files.writeString(tests.resolve("sums.sql"),
                "SELECT (SELECT count() FROM visits_0) AS visits, sum(amount) AS amount FROM days_0");
        Files.writeString(tests.resolve("sums.tsv"), "visits\tamount\n" + MESSAGES + "\t" + MESSAGES + "\n");
        verdicts.atMost("seconds for test", medianSeconds(0, "test", folder.toString()), 15);
    }

    private void measurePlans(Path folder, int pipelineCount, String brokers, URI node)
            throws IOException, InterruptedException {
        String[] plan = {"plan", folder.toString(), "--check", "--port", Integer.toString(node.getPort())};
        write(folder, PIPELINE, pipelineCount, brokers);
        verdicts.atMost("seconds for plan, if all objects are new", medianSeconds(3, plan), 5);
        verdicts.add("seconds for apply of that plan",
                seconds(0, "apply", folder.toString(), "--yes", "--port", Integer.toString(node.getPort())));
        verdicts.atMost("seconds for plan, if nothing differs", medianSeconds(0, plan), 5);
        write(folder, PIPELINE.replace("amount UInt32)", "amount UInt32, referrer String)"), pipelineCount, brokers);
        verdicts.atMost("seconds for plan, if two tables of each pipeline get a column", medianSeconds(3, plan), 5);
    }

    private static void write(Path folder, String pipeline, int count, String brokers) throws IOException {
        Files.writeString(folder.resolve("millrace.yaml"), "name: visits\nvariables:\n  brokers: " + brokers + "\n");
        for (int i = 0; i < count; i++) {
            Files.writeString(folder.resolve("pipeline_" + i + ".sql"), pipeline.replace("#", Integer.toString(i)));
        }
    }

    private double medianSeconds(int status, String... arguments) throws IOException, InterruptedException {
        List<Double> times = new ArrayList<>();
        for (int pass = 0; pass < PASSES; pass++) {
            times.add(seconds(status, arguments));
        }
        return Spread.of(times).median();
    }

    /** Returns the time from the start of the command to its end, which must have this exit status. */
    private double seconds(int status, String... arguments) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        try (MeasuredProcess command = MeasuredProcess.startSilent(arguments[0],
                Stream.concat(Stream.of(distribution.script().toString()), Stream.of(arguments)).toList(),
                Map.of("JAVA_HOME", System.getProperty("java.home")), log)) {
            if (command.awaitExit() != status) {
                throw new CommandException("millrace " + arguments[0] + " has another exit status than " + status
                        + ". With --keep, its output stays in " + log);
            }
        }
        long elapsedNs = System.nanoTime() - startNs;
        System.err.println(arguments[0] + ": " + elapsedNs / 1_000_000 + " ms");
        return elapsedNs / 1e9;
    }
}
