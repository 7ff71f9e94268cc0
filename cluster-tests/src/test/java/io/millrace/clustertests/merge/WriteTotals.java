package io.millrace.clustertests.merge;

import io.millrace.clustertests.monitoring.NodeMetrics;
import io.millrace.clustertests.process.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** What the inserts and merges of all nodes have done since they started. Bytes are file sizes; fetches do not count. */
record WriteTotals(Map<String, Double> metrics, double mergeCpuSeconds) {
    private static final String PARTS = "ClickHouseProfileEvents_MergeTreeDataWriterBlocks";
    private static final String ROWS = "ClickHouseProfileEvents_MergeTreeDataWriterRows";
    private static final String BYTES = "ClickHouseProfileEvents_MergeTreeDataWriterCompressedBytes";
    private static final double TICKS_PER_SECOND = 100;

    static WriteTotals of(List<Node> nodes) throws IOException, InterruptedException {
        Map<String, Double> metrics = new HashMap<>();
        long ticks = 0;
        for (Node node : nodes) {
            NodeMetrics.page(node)
                    .lines()
                    .filter(line -> line.matches("\\w+ [0-9.eE-]+"))
                    .map(line -> line.split(" ", 2))
                    .forEach(sample -> metrics.merge(sample[0], Double.parseDouble(sample[1]), Double::sum));
            try (Stream<Path> threads = Files.list(Path.of("/proc/" + node.process().pid() + "/task"))) {
                for (Path thread : threads.toList()) {
                    ticks += mergeTicks(thread);
                }
            }
        }
        return new WriteTotals(Map.copyOf(metrics), ticks / TICKS_PER_SECOND);
    }

    /** User and system time of a merge thread; 0 for any other. */
    private static long mergeTicks(Path thread) throws IOException {
        try {
            String[] fields = Files.readString(thread.resolve("stat")).split(" ", -1);
            return fields[1].startsWith("(merge-") ? Long.parseLong(fields[13]) + Long.parseLong(fields[14]) : 0;
        } catch (IOException failed) {
            if (Files.exists(thread)) {
                throw failed;
            }
            return 0; // it has just ended, which merge threads never do
        }
    }

    long partsSince(WriteTotals before) {
        return Math.round(since(before, PARTS));
    }

    double rewritesSince(WriteTotals before) {
        return since(before, "ClickHouseProfileEvents_MergedRows") / since(before, ROWS);
    }

    String describeSince(WriteTotals before) {
        return String.format(Locale.ROOT, """
                  write amplification: %.2f in bytes, %.2f in rows (log2 of the inserted parts is %.1f)
                  merges: %.0f committed in %.1f s, %.0f given up; %.1f s of CPU in merge threads
                """, 1 + since(before, "millrace_merge_written_bytes_total") / since(before, BYTES),
                1 + rewritesSince(before),
                Math.log(since(before, PARTS)) / Math.log(2), since(before, "ClickHouseProfileEvents_Merge"),
                since(before, "millrace_merge_seconds_sum"), since(before, "millrace_merge_failures_total"),
                mergeCpuSeconds - before.mergeCpuSeconds);
    }

    private double since(WriteTotals before, String metric) {
        return Objects.requireNonNull(metrics.get(metric), metric) - before.metrics.getOrDefault(metric, 0.0);
    }
}
