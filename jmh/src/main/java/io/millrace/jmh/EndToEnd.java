package io.millrace.jmh;

import io.millrace.api.terminal.TextTable;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.jmh.measure.Distribution;
import io.millrace.jmh.measure.JsonObject;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.ThreadUsage;
import io.millrace.jmh.workload.EncodedEvents;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/**
 * From Kafka to committed parts, measured: a broker, a ZooKeeper and one node in processes of their own, topics filled beforehand, CPU time
 * and memory as the kernel counted them. See {@code jmh/README.md}.
 */
public final class EndToEnd {
    private static final double LEAST_SHOWN_SECONDS = 0.05;

    private EndToEnd() {}

    public static void main(String[] args) {
        Tool.exit(new EndToEndOptions(), args, EndToEnd::run);
    }

    private static int run(EndToEndOptions options) throws IOException, InterruptedException {
        Distribution against = options.against();
        if (against != null) {
            return Pairwise.run(options, against);
        }
        double decodeAlone;
        List<TopicResult> results;
        try (Teardown teardown = new Teardown()) {
            EncodedEvents events = options.format.open(options.workload, teardown::add);
            decodeAlone = DecodeAlone.rowsPerCpuSecond(events);
            System.err.println(String.format(Locale.ROOT, "decode alone, warm, one thread: %,.0f rows per CPU-second",
                    decodeAlone));
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            if (options.recording != null) {
                options.node.recordFlight(options.recording);
            }
            LocalCluster cluster = options.node.cluster(scratch.directory(), 1, teardown);
            results = new EndToEndRun(options, events, cluster, System.err::println).run();
        }
        table(results, decodeAlone).print(System.out);
        if (options.showsThreads) {
            threadTable(results).print(System.out);
        }
        String json = json(options, results, decodeAlone);
        JsonObject.report(json, options.json);
        return Tool.OK;
    }

    static TextTable table(List<TopicResult> results, double decodeAlone) {
        TextTable table = TextTable.markdown(List.of("topic", "rows", "wall s", "rows/s", "steady rows/s", "MB/s",
                "node CPU s", "rows/CPU-s", "of decode alone", "CPU s since start", "node CPU s/M rows",
                "broker CPU s/M rows",
                "peak RSS MB",
                "parts", "disk MB"));
        for (TopicResult each : results) {
            table.row(List.of(each.name(), Numbers.whole(each.rows()), Numbers.decimal(each.wallSeconds()),
                    Numbers.whole(each.rowsPerSecond()), Numbers.whole(each.steadyRowsPerSecond()),
                    Numbers.whole(each.megabytesPerSecond()), Numbers.decimal(each.nodeCpuSeconds()),
                    Numbers.whole(each.rowsPerCpuSecond()),
                    Numbers.decimal(each.rowsPerCpuSecond() / decodeAlone),
                    Numbers.decimal(each.nodeCpuSecondsSinceStart()),
                    Numbers.decimal(each.perMillionRows(each.nodeCpuSeconds())),
                    Numbers.decimal(each.perMillionRows(each.brokerCpuSeconds())),
                    Numbers.whole(each.nodePeakBytes() / 1e6),
                    Numbers.whole(each.partCount()),
                    Numbers.decimal(each.diskBytes() / 1e6)));
        }
        return table;
    }

    /** A column a topic; threads that cost less than {@value #LEAST_SHOWN_SECONDS} s are left out. */
    static TextTable threadTable(List<TopicResult> results) {
        return ThreadUsage.table(results.stream().map(TopicResult::name).toList(),
                results.stream().map(TopicResult::threadCpuSeconds).toList(), LEAST_SHOWN_SECONDS);
    }

    private static String json(EndToEndOptions options, List<TopicResult> results, double decodeAlone) {
        return new JsonObject().text("events", options.workload.eventName())
                .number("topic_partitions", options.partitions)
                .number("consumers", options.consumers)
                .number("node_heap_mb", options.node.heap().megabytes())
                .text("compression", options.compression)
                .text("format", options.format.option())
                .text("settings", String.join(", ", options.queueSettings()))
                .number("processors", Runtime.getRuntime().availableProcessors())
                .text("java", Runtime.version().toString())
                .number("decode_alone_rows_per_cpu_second", Math.round(decodeAlone))
                .list("runs", results.stream().map(TopicResult::json).toList())
                .toString();
    }
}
