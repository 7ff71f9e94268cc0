package io.millrace.jmh.pipeline;

import io.millrace.api.terminal.Arguments;
import io.millrace.api.terminal.TextTable;
import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.deploy.produce.EventProducer;
import io.millrace.deploy.produce.Topics;
import io.millrace.jmh.compare.ClickHouse;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.MeasuredProcess;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.Verdicts;
import io.millrace.jmh.pipeline.PipelineReading.Cost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** The command {@code ./jmh/run pipelines}. Owned by one thread. */
public final class PipelineCost {
    private static final double LEAST_RATIO = 4;
    private static final double LEAST_MEAN_RATIO = 6;
    private static final double LEAST_MERGED_RATIO = 3;

    private final Options options;
    private final Teardown teardown;
    private final Scratch scratch;
    private final String bootstrap;

    @Command(name = "./jmh/run pipelines", description = """
            Runs pipelines as teams write them, with the same statements in a new node and in
            ClickHouse 26.7 (the npm package chdb, as for ./jmh/run compare). Each reads a topic of one
            partition with zstd batches twice. Prints the CPU time of the process for the second
            reading: until all rows are visible, and until merges have ended. The exit status is 1
            if the answers differ or a target is missed. It takes a quarter of an hour.

            The pipelines:
              extract       a text column, eleven JSONExtract calls and a roll-up
              json-column   nested objects into columns of the type JSON
              logs          Maps, Bloom and token indexes, ZSTD
              roll-ups      metrics, with states of avg, quantilesTDigest, uniq and argMax
              join          the items of orders, joined with 500,000 products
              tutorial      GitHub events, copied by SELECT *; it counts for no target
            """)
    private static final class Options implements Arguments.Checked {
        @Option(names = "--pipelines", paramLabel = "NAME[,NAME]", description = "the pipelines to run")
        String names = "all";
        @Option(names = "--count", paramLabel = "N", description = "messages in each topic, such as 500k")
        @Within(least = 1, most = 1_000_000_000)
        long count = 900_000;
        @Option(names = "--millrace-only", description = "leaves out ClickHouse, and so the ratios")
        boolean isAlone;
        @Option(names = "--jfr", paramLabel = "FILE", description = "records each node; %%p stands for its process id")
        @Nullable
        Path recording;
        @Mixin
        final NodeOptions node = new NodeOptions(null);

        @Override
        public void check(ParseResult given) {
            var _ = pipelines();
        }

        List<MeasuredPipeline> pipelines() {
            return names.equals("all") ? List.of(MeasuredPipeline.values())
                    : Stream.of(names.split(","))
                            .map(name -> Arguments.choice("--pipelines", name, MeasuredPipeline.values()))
                            .distinct()
                            .toList();
        }
    }

    private PipelineCost(Options options, Teardown teardown) throws IOException, InterruptedException {
        this.options = options;
        this.teardown = teardown;
        this.scratch = teardown.add(Scratch.of(options.node.keep));
        LocalCluster services = options.node.services(scratch, teardown);
        services.startServices(System.err::println);
        this.bootstrap = services.bootstrap();
        if (options.recording != null) {
            options.node.recordFlight(options.recording.toAbsolutePath());
        }
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, options -> {
            try (Teardown teardown = new Teardown()) {
                return new PipelineCost(options, teardown).run();
            }
        });
    }

    private int run() throws IOException, InterruptedException {
        TextTable table = TextTable.markdown(List.of("pipeline", "rows/CPU-s", "CPU s", "ClickHouse", "ratio",
                "with merges, CPU s", "ClickHouse", "ratio"));
        List<Double> ratios = new ArrayList<>();
        List<Double> mergedRatios = new ArrayList<>();
        for (MeasuredPipeline pipeline : options.pipelines()) {
            fill(pipeline);
            Cost ours = inMillrace(pipeline);
            Cost theirs = options.isAlone ? new Cost(Double.NaN, Double.NaN, ours.answers()) : inClickHouse(pipeline);
            if (!ours.answers().equals(theirs.answers())) {
                throw new CommandException("the answers of " + pipeline.title() + " differ: Millrace has "
                        + ours.answers() + ", ClickHouse " + theirs.answers());
            }
            double ratio = theirs.visibleSeconds() / ours.visibleSeconds();
            double mergedRatio = theirs.mergedSeconds() / ours.mergedSeconds();
            table.row(Stream.concat(Stream.of(pipeline.title(), Numbers.whole(options.count / ours.visibleSeconds())),
                    Stream.of(ours.visibleSeconds(), theirs.visibleSeconds(), ratio, ours.mergedSeconds(),
                            theirs.mergedSeconds(), mergedRatio).map(Numbers::decimal))
                    .toList());
            if (!options.isAlone && pipeline != MeasuredPipeline.TUTORIAL) {
                ratios.add(ratio);
                mergedRatios.add(mergedRatio);
            }
        }
        table.print(System.out);
        return ratios.isEmpty() ? Tool.OK : judge(ratios, mergedRatios);
    }

    private static int judge(List<Double> ratios, List<Double> mergedRatios) {
        Verdicts verdicts = new Verdicts();
        verdicts.atLeast("rows per CPU-second by ClickHouse's: the worst", Collections.min(ratios), LEAST_RATIO);
        verdicts.atLeast("their geometric mean",
                Math.exp(ratios.stream().mapToDouble(Math::log).average().orElseThrow()), LEAST_MEAN_RATIO);
        verdicts.atLeast("the worst until merges have ended", Collections.min(mergedRatios), LEAST_MERGED_RATIO);
        System.out.println();
        return verdicts.print();
    }

    private void fill(MeasuredPipeline pipeline) throws IOException, InterruptedException {
        System.err.println("filling the topic " + pipeline.title());
        Topics.ensure(bootstrap, pipeline.title(), 1);
        new EventProducer(new EventProducer.Plan(bootstrap, pipeline.title(), 1, 0, options.count, 0, "zstd", null),
                pipeline.messages()).run(_ -> {});
    }

    private Cost inMillrace(MeasuredPipeline pipeline) throws IOException, InterruptedException {
        Path directory = scratch.sub(pipeline.title() + "-millrace");
        try (FreshNode node = FreshNode.start(options.node.fresh(), directory, teardown);
                NodeSql sql = new NodeSql(node.http())) {
            node.awaitReady();
            return readTwice(pipeline, "millrace", new PipelineReading(sql::run, node.pid(), options.count));
        } finally {
            scratch.discard(directory);
        }
    }

    private Cost inClickHouse(MeasuredPipeline pipeline) throws IOException, InterruptedException {
        Path directory = scratch.sub(pipeline.title() + "-clickhouse");
        MeasuredProcess process = teardown
                .add(ClickHouse.installed(System.err::println, teardown).startAnswering(directory));
        try {
            return readTwice(pipeline, "clickhouse", new PipelineReading(process::ask, process.pid(), options.count));
        } finally {
            process.kill();
            teardown.close(process);
            scratch.discard(directory);
        }
    }

    /** Each reading has a consumer group of its own, and so begins at the topic's first message. */
    private Cost readTwice(MeasuredPipeline pipeline, String engine, PipelineReading reading)
            throws IOException, InterruptedException {
        String group = pipeline.title() + "-" + engine;
        List<String> first = pipeline.statements(bootstrap, group + "-1");
        Cost cold = reading.read(first);
        reading.drop(first);
        Cost warm = reading.read(pipeline.statements(bootstrap, group + "-2"));
        System.err.println(group + ": " + Numbers.decimal(cold.visibleSeconds()) + " CPU-seconds, then "
                + Numbers.decimal(warm.visibleSeconds()) + "; with merges " + Numbers.decimal(warm.mergedSeconds()));
        return warm;
    }
}
