package io.millrace.jmh;

import io.millrace.api.terminal.Arguments;
import io.millrace.api.terminal.UsageException;
import io.millrace.api.terminal.Within;
import io.millrace.jmh.measure.Distribution;
import io.millrace.jmh.measure.HeapSize;
import io.millrace.jmh.measure.JsonObject;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.workload.MessageFormat;
import io.millrace.jmh.workload.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** What to measure. */
@Command(name = "./jmh/run end-to-end", description = """
        Starts a Kafka broker, a ZooKeeper and one node as processes of their own, fills
        topics, lets the node read them one after the other into a MergeTree table through
        a Kafka table and a materialized view, and prints what that took.
        """)
final class EndToEndOptions implements Arguments.Checked {
    private static final String FLUSH = "kafka_flush_interval_ms";

    @Option(names = "--events", paramLabel = "KIND", description = Workload.HELP)
    Workload workload = Workload.GITHUB;
    @Option(names = "--format", paramLabel = "NAME", description = "json, avro or protobuf")
    MessageFormat format = MessageFormat.JSON;
    @Option(names = "--count", paramLabel = "N", description = "messages in each topic, such as 500k")
    @Within(least = 1, most = 1_000_000_000)
    long eventCount = 1_000_000;
    @Option(names = "--topics", paramLabel = "N", description = "topics; the first meets a cold process")
    @Within(least = 1, most = 20)
    int topicCount = 3;
    @Option(names = "--partitions", paramLabel = "N", description = "of each topic")
    @Within(least = 1, most = 1000)
    int partitions = 4;
    @Option(names = "--consumers", paramLabel = "N", description = "kafka_num_consumers; more than one have a thread each")
    @Within(least = 1, most = 64)
    int consumers = 1;
    @Option(names = "--set", paramLabel = "NAME=VALUE", description = """
            an extra setting of the Kafka table; may be repeated; kafka_flush_interval_ms is 1000 unless set""")
    private List<String> extraSettings = new ArrayList<>();
    @Option(names = "--compression", paramLabel = "CODEC", description = "of the messages: none, lz4, zstd, snappy, gzip")
    String compression = "lz4";
    @Option(names = "--json", paramLabel = "FILE", description = JsonObject.HELP)
    @Nullable
    Path json;
    @Option(names = "--threads", description = """
            CPU time of the node by thread as well, compilers and collector among them; not with --against""")
    boolean showsThreads;
    @Option(names = "--jfr", paramLabel = "FILE", description = "a flight recording of the node; not with --against")
    @Nullable
    Path recording;
    @Option(names = "--deadline", paramLabel = "SECONDS", description = "for each topic")
    @Within(least = 1, most = 86_400)
    Duration deadline = Duration.ofMinutes(10);
    @Mixin
    final NodeOptions node = new NodeOptions(HeapSize.SCRIPT_DEFAULT);
    @Option(names = "--against", paramLabel = "DIR", description = """
            another distribution, or a source tree in which one was built. Both read the same topics, round by \
            round, each in a process that has never run before; prints the ratios of their CPU time""")
    private @Nullable Path against;
    @Option(names = "--rounds", paramLabel = "N", description = "of the comparison")
    @Within(least = 1, most = 100)
    int rounds = 5;
    @Option(names = "--bound", paramLabel = "PERCENT", description = """
            fails if this build takes more than that of the other's CPU time, cold or warm, in the median""")
    @Within(least = 1, most = 1_000_000)
    private int boundPercent = 110;

    @Override
    public void check(ParseResult given) {
        for (String setting : extraSettings) {
            if (setting.indexOf('=') < 1) {
                throw new UsageException(
                        "--set wants a setting of the Kafka table as name=value, not '" + setting + "'");
            }
        }
        if (against == null) {
            Arguments.demandAbsent(given, "is for two builds; name the other one with --against", "--rounds",
                    "--bound");
        } else {
            Arguments.demandAbsent(given, "is for one build; leave it out, or --against", "--threads", "--jfr");
        }
    }

    /** Settings of the Kafka table, each {@code name = value}. */
    List<String> queueSettings() {
        List<String> settings = new ArrayList<>(List.of("kafka_num_consumers = " + consumers,
                "kafka_thread_per_consumer = " + (consumers > 1 ? 1 : 0)));
        extraSettings.forEach(setting -> settings.add(setting.replaceFirst("=", " = ")));
        if (settings.stream().noneMatch(setting -> setting.startsWith(FLUSH))) {
            settings.add(FLUSH + " = 1000");
        }
        return settings;
    }

    @Nullable
    Distribution against() {
        return against == null ? null : Distribution.ofBuild(against);
    }

    /** The ratio of this build's CPU time to the other's above which the comparison fails. */
    double bound() {
        return boundPercent / 100.0;
    }
}
