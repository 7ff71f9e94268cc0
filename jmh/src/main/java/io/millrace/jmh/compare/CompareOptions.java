package io.millrace.jmh.compare;

import io.millrace.api.terminal.Arguments;
import io.millrace.api.terminal.UsageException;
import io.millrace.api.terminal.Within;
import io.millrace.jmh.measure.JsonObject;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.workload.MessageFormat;
import io.millrace.jmh.workload.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** What to compare. */
@Command(name = "./jmh/run compare", description = """
        Millrace beside ClickHouse's Kafka engine, in one run on one machine: starts a Kafka
        broker, fills a topic, and lets each engine read it in a process that has never run
        before. Prints rows per CPU-second of the process from its start (all threads), rows
        per second, bytes on disk and peak memory; then the targets as ratios, round by
        round, with minimum, median and maximum. Also writes JSON.

        ClickHouse 26.7 is the npm package chdb, which the command installs into
        jmh/target/clickhouse (550 MB, needs Node.js 18 or later with npm). ClickHouse 18.16
        is not run: its figures are derived from earlier measurements of both versions.

        Without --heap the start script chooses the heap.

        The engines beside millrace, which always runs:
          tutorial        the Kafka table has the target's columns
          string          the same with String for LowCardinality(String); github only
          expert          one String column, JSONExtract in the view; github only
          file            INSERT of the same rows from a file, without Kafka
          jackson         Jackson's tokens into Millrace's column builders, the messages from memory,
                          in a JVM of its own
          jackson-kafka   the same, the messages from the topic
        """)
final class CompareOptions implements Arguments.Checked {
    private static final String ALL = "all";

    @Option(names = "--events", paramLabel = "KIND[,KIND]", description = Workload.HELP + ", or all")
    private String events = ALL;
    @Option(names = "--format", paramLabel = "NAME", description = "json, avro or protobuf; only the engines tutorial and string read more than json")
    MessageFormat format = MessageFormat.JSON;
    @Option(names = "--count", paramLabel = "N", description = "messages in each topic, such as 500k")
    @Within(least = 1, most = 1_000_000_000)
    long count = 5_000_000;
    @Option(names = "--rounds", paramLabel = "N", description = "in alternating order")
    @Within(least = 1, most = 100)
    int rounds = 3;
    @Option(names = "--engines", paramLabel = "NAME[,NAME]", description = "the engines to run")
    private String engines = ALL;
    @Option(names = "--partitions", paramLabel = "N", description = "of each topic")
    @Within(least = 1, most = 1000)
    int partitions = 4;
    @Option(names = "--consumers", paramLabel = "N", description = "kafka_num_consumers of Millrace")
    @Within(least = 1, most = 64)
    int consumers = 1;
    @Option(names = "--clickhouse-consumers", paramLabel = "N", description = "of ClickHouse, each on a thread of its own")
    @Within(least = 1, most = 16)
    int clickHouseConsumers = 2;
    @Option(names = "--flush", paramLabel = "MS", description = "kafka_flush_interval_ms of both")
    @Within(least = 10, most = 600_000)
    int flushIntervalMs = 1000;
    @Option(names = "--merged", description = "counts CPU time until each engine has finished merging")
    boolean awaitsMerges;

    @Option(names = "--json", paramLabel = "FILE", description = JsonObject.HELP)
    @Nullable
    Path json;
    @Option(names = "--deadline", paramLabel = "SECONDS", description = "for one engine in one round")
    @Within(least = 1, most = 86_400)
    Duration deadline = Duration.ofMinutes(15);
    @Mixin
    final NodeOptions node = new NodeOptions(null);

    @Override
    public void check(ParseResult given) {
        var _ = workloads();
        if (engines().stream().noneMatch(Engine::isKafkaEngine)) {
            Arguments.demandAbsent(given,
                    "is for ClickHouse's Kafka engine; leave it out, or add tutorial, string or expert to --engines",
                    "--clickhouse-consumers");
        }
    }

    /** One after the other. */
    List<Workload> workloads() {
        return events.equals(ALL) ? List.of(Workload.values())
                : Arrays.stream(events.split(","))
                        .map(name -> Arguments.choice("--events", name, Workload.values()))
                        .toList();
    }

    Set<Engine> engines() {
        Set<Engine> readers = format == MessageFormat.JSON ? EnumSet.allOf(Engine.class)
                : EnumSet.of(Engine.MILLRACE, Engine.TUTORIAL, Engine.STRING);
        if (engines.equals(ALL)) {
            return readers;
        }
        Set<Engine> chosen = EnumSet.of(Engine.MILLRACE);
        for (String name : engines.split(",")) {
            Engine named = Arguments.choice("--engines", name, Engine.values());
            if (workloads().stream().noneMatch(workload -> Engine.of(workload).contains(named))) {
                throw new UsageException(
                        "--engines: '" + name + "' is for github events; leave it out, or add them to --events");
            }
            if (!readers.contains(named)) {
                throw new UsageException("--engines: only tutorial and string read " + format.option());
            }
            chosen.add(named);
        }
        return chosen;
    }

    /** Settings that both Kafka tables have. */
    List<String> queueSettings(int consumerCount) {
        return List.of("kafka_num_consumers = " + consumerCount,
                "kafka_thread_per_consumer = " + (consumerCount > 1 ? 1 : 0),
                "kafka_flush_interval_ms = " + flushIntervalMs);
    }
}
