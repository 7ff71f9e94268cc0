package io.millrace.jmh.sweep;

import io.millrace.api.terminal.Arguments;
import io.millrace.api.terminal.UsageException;
import io.millrace.api.terminal.Within;
import io.millrace.jmh.measure.HeapSize;
import io.millrace.jmh.measure.JsonObject;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.workload.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** What to vary. */
@Command(name = "./jmh/run sweep", description = """
        What a row costs, from Kafka to parts, as one parameter varies. One warm
        node reads all variants, round by round; over nodes and heap each variant has
        processes that have never run before.

        Without --heap the start script chooses the heap.

        --over takes one of these, shown with their default values:
          partitions      of the topic; 1,4,16,64
          consumers       kafka_num_consumers; 1,2,4
          columns         of the table and of the messages; 4,16,64,256. Fewer rows the more there are
          message-bytes   50,200,1000,5000,20000. Fewer rows the larger they are
          block-rows      kafka_max_block_size: the rate of small blocks; 65536,8192,1024,256
          nodes           1,2,3, each with all rows; 12 topic partitions
          heap            of the node's JVM; default,1g,512m,320m
        The messages of columns and message-bytes are their own, so these take no --events.
        """)
final class SweepOptions implements Arguments.Checked {
    @Option(names = "--over", paramLabel = "WHAT", required = true, description = "the parameter that varies")
    private @Nullable Over over;
    @Option(names = "--values", paramLabel = "A,B,...", description = "use these values instead")
    private @Nullable String values;
    @Option(names = "--events", paramLabel = "KIND", description = Workload.HELP)
    Workload workload = Workload.GITHUB;
    @Option(names = "--count", paramLabel = "N", description = "messages, such as 500k")
    @Within(least = 1, most = 1_000_000_000)
    long count = 1_000_000;
    @Option(names = "--rounds", paramLabel = "N", description = "in alternating order")
    @Within(least = 1, most = 100)
    int rounds = 3;
    @Option(names = "--flush", paramLabel = "MS", description = "kafka_flush_interval_ms")
    @Within(least = 10, most = 600_000)
    int flushIntervalMs = 1000;
    @Option(names = "--json", paramLabel = "FILE", description = JsonObject.HELP)
    @Nullable
    Path json;
    @Option(names = "--deadline", paramLabel = "SECONDS", description = "for each reading")
    @Within(least = 1, most = 86_400)
    Duration deadline = Duration.ofMinutes(10);
    @Mixin
    final NodeOptions node = new NodeOptions(null);

    @Override
    public void check(ParseResult given) {
        for (String value : values()) {
            if (over == Over.HEAP) {
                var _ = heap(value);
            } else if (!value.matches("[1-9][0-9]{0,6}")) {
                throw new UsageException("--values: '" + value + "' is no number of " + over().option());
            }
        }
        if (over == Over.HEAP) {
            Arguments.demandAbsent(given, "is what --over heap varies; name the sizes with --values", "--heap");
        }
        if (over().hasOwnMessages()) {
            Arguments.demandAbsent(given,
                    "is of no use with --over " + over().option() + ", which has messages of its own; leave it out",
                    "--events");
        }
    }

    Over over() {
        return Objects.requireNonNull(over);
    }

    /** One for each variant. */
    List<String> values() {
        return values == null ? over().defaultValues() : List.of(values.split(","));
    }

    /** Of a variant of {@link Over#HEAP}; null for what the start script gives. */
    static @Nullable HeapSize heap(String value) {
        return value.equals("default") ? null : HeapSize.parse("values", value);
    }
}
