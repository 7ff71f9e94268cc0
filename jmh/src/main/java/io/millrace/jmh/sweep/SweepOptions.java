package io.millrace.jmh.sweep;

import io.millrace.api.terminal.CommandLine;
import io.millrace.api.terminal.UsageException;
import io.millrace.jmh.measure.Distribution;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.HeapSize;
import io.millrace.jmh.workload.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What to vary.
 *
 * @param values
 *            one for each variant
 * @param count
 *            messages of each variant, where nothing else follows from the variant
 */
record SweepOptions(Over over, List<String> values, Workload workload, long count, int rounds, int flushIntervalMs,
        FreshNode.Options node, @Nullable Path json, @Nullable Path keep, Duration deadline) {
    static final Set<String> FLAGS = Set.of();
    static final Set<String> VALUED = Set.of("over", "values", "events", "count", "rounds", "flush", "heap", "jvm",
            "json", "keep", "distribution", "deadline");

    SweepOptions {
        values = List.copyOf(values);
    }

    static SweepOptions of(CommandLine line) {
        Over over = Over.named(line.required("over"));
        String given = line.text("values");
        List<String> values = given == null ? over.defaultValues() : List.of(given.split(","));
        for (String value : values) {
            if (over == Over.HEAP) {
                var _ = heap(value);
            } else if (!value.matches("[1-9][0-9]{0,6}")) {
                throw new UsageException("--values: '" + value + "' is no number of " + over.option());
            }
        }
        if (over == Over.HEAP) {
            line.demandAbsent("is what --over heap varies; name the sizes with --values", "heap");
        }
        if (over.hasOwnMessages()) {
            line.demandAbsent(
                    "is of no use with --over " + over.option() + ", which has messages of its own; leave it out",
                    "events");
        }
        Workload workload;
        try {
            workload = Workload.named(line.text("events", "github"));
        } catch (IllegalArgumentException unknown) {
            throw new UsageException("--events: " + unknown.getMessage());
        }
        return new SweepOptions(over, values, workload, line.number("count", 1_000_000, 1, 1_000_000_000),
                line.integer("rounds", 3, 1, 100), line.integer("flush", 1000, 10, 600_000),
                new FreshNode.Options(Distribution.at(line.path("distribution")), HeapSize.of(line),
                        line.all("jvm")),
                line.path("json"), line.path("keep"),
                Duration.ofSeconds(line.integer("deadline", 600, 1, 86_400)));
    }

    /** Of a variant of {@link Over#HEAP}; null for what the start script gives. */
    static @Nullable HeapSize heap(String value) {
        return value.equals("default") ? null : HeapSize.parse("values", value);
    }
}
