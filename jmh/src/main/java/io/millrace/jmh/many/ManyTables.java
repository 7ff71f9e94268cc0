package io.millrace.jmh.many;

import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.HeapSize;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.Verdicts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** The command {@code ./jmh/run many-tables}. */
public final class ManyTables {
    private static final int SMALL_BYTES = 100;
    private static final String WIDE = "wide";

    private ManyTables() {}

    public static void main(String[] args) {
        Tool.exit(new ManyOptions(), args, ManyTables::run);
    }

    private static int run(ManyOptions options) throws IOException, InterruptedException {
        Verdicts verdicts = new Verdicts();
        int status;
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            LocalCluster services = options.node.services(scratch, teardown);
            services.startServices(System.err::println);
            if (options.tables > 0) {
                try (FreshNode node = FreshNode.start(options.node.fresh(), options.nodeYaml(), scratch.sub("tables"),
                        teardown);
                        Pipelines pipelines = new Pipelines(services.bootstrap(), node, SMALL_BYTES)) {
                    new TablesRun(options, node, pipelines, verdicts).run();
                }
            }
            if (options.busy > 0) {
                try (FreshNode node = FreshNode.start(options.node.fresh(), options.nodeYaml(), scratch.sub("busy"),
                        teardown);
                        Pipelines pipelines = new Pipelines(services.bootstrap(), node, SMALL_BYTES)) {
                    new BusyRun(options, node, pipelines, verdicts).run();
                }
            }
            if (options.partitions > 0) {
                try (FreshNode node = FreshNode.start(options.node.fresh(), options.nodeYaml(), scratch.sub(WIDE),
                        teardown);
                        Pipelines pipelines = new Pipelines(services.bootstrap(), node, options.messageBytes)) {
                    readWideTopic(options, node, pipelines, verdicts);
                }
            }
        } finally {
            status = verdicts.print();
        }
        return status;
    }

    private static void readWideTopic(ManyOptions options, FreshNode node, Pipelines pipelines, Verdicts verdicts)
            throws IOException, InterruptedException {
        System.err.println("filling a topic of " + options.partitions + " partitions");
        pipelines.createTopics(List.of(WIDE), options.partitions);
        pipelines.send(WIDE, options.messages, options.partitions);
        pipelines.flush();
        System.err.println("reading it");
        double cpuBefore = node.usage().cpuSeconds();
        pipelines.createTables(WIDE);
        pipelines.awaitRows(WIDE, Duration.ofMillis(500));
        verdicts.add("wide topic: CPU seconds", node.usage().cpuSeconds() - cpuBefore);
        verdicts.add("wide topic: rows, each once", pipelines.checkRows(WIDE));
        verdicts.atMost("wide topic: read with a heap limit of, MiB",
                Objects.requireNonNullElse(options.node.fresh().heap(), HeapSize.SCRIPT_DEFAULT).megabytes(), 512);
        verdicts.add("wide topic: peak resident MiB", node.usage().peakBytes() >> 20);
    }
}
