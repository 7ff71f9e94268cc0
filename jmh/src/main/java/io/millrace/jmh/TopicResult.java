package io.millrace.jmh;

import io.millrace.jmh.measure.JsonObject;
import java.util.Map;
import java.util.TreeMap;

/**
 * One topic read to its end.
 *
 * @param name {@code cold} for the first topic of a process, {@code warm} for later ones
 * @param payloadBytes sum of the messages' sizes
 * @param wallSeconds from sending CREATE MATERIALIZED VIEW until a query counts all rows
 * @param steadyRowsPerSecond between a tenth and nine tenths of the rows
 * @param nodeCpuSeconds of the node's process over the same time
 * @param nodeCpuSecondsSinceStart of the node's process since it was started
 * @param brokerCpuSeconds of the broker's process over the same time
 * @param nodePeakBytes most resident memory of the node so far
 * @param partCount active parts of the table at the end
 * @param diskBytes of these parts
 * @param threadCpuSeconds of the node over the same time, by thread
 */
record TopicResult(String name, long rows, long payloadBytes, double wallSeconds, double steadyRowsPerSecond,
        double nodeCpuSeconds, double nodeCpuSecondsSinceStart, double brokerCpuSeconds, long nodePeakBytes,
        long partCount, long diskBytes, Map<String, Double> threadCpuSeconds) {
    TopicResult {
        threadCpuSeconds = Map.copyOf(threadCpuSeconds);
    }

    double rowsPerSecond() {
        return rows / wallSeconds;
    }

    double megabytesPerSecond() {
        return payloadBytes / wallSeconds / 1e6;
    }

    double rowsPerCpuSecond() {
        return rows / Math.max(0.01, nodeCpuSeconds);
    }

    double perMillionRows(double seconds) {
        return seconds * 1e6 / rows;
    }

    /** An object with a unit in every name. */
    String json() {
        JsonObject threads = new JsonObject();
        new TreeMap<>(threadCpuSeconds).forEach(threads::number);
        return new JsonObject().text("run", name)
                .number("rows", rows)
                .number("payload_bytes", payloadBytes)
                .number("wall_seconds", wallSeconds)
                .number("rows_per_second", Math.round(rowsPerSecond()))
                .raw("steady_rows_per_second",
                        Double.isNaN(steadyRowsPerSecond) ? "null" : Long.toString(Math.round(steadyRowsPerSecond)))
                .number("megabytes_per_second", megabytesPerSecond())
                .number("node_cpu_seconds", nodeCpuSeconds)
                .number("node_cpu_seconds_since_start", nodeCpuSecondsSinceStart)
                .number("rows_per_cpu_second", Math.round(rowsPerCpuSecond()))
                .number("broker_cpu_seconds", brokerCpuSeconds)
                .number("node_cpu_seconds_per_million_rows", perMillionRows(nodeCpuSeconds))
                .number("broker_cpu_seconds_per_million_rows", perMillionRows(brokerCpuSeconds))
                .number("node_peak_bytes", nodePeakBytes)
                .number("parts", partCount)
                .number("disk_bytes", diskBytes)
                .raw("thread_cpu_seconds", threads.toString())
                .toString();
    }
}
