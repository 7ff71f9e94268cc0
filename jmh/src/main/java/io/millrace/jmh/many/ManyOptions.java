package io.millrace.jmh.many;

import io.millrace.api.terminal.CommandLine;
import io.millrace.jmh.measure.Distribution;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.HeapSize;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The sizes of a run; the command's help explains them. */
record ManyOptions(int tables, int rows, int settleSeconds, int idleSeconds, int partitions, int messages,
        int messageBytes, boolean usesKafkaConsumer, FreshNode.Options node, @Nullable Path keep) {
    static final Set<String> FLAGS = Set.of("kafka-consumer");
    static final Set<String> VALUED = Set.of("tables", "rows", "settle", "idle", "partitions", "messages",
            "message-bytes", "heap", "jvm", "keep", "distribution");

    static ManyOptions of(CommandLine line) {
        return new ManyOptions(line.integer("tables", 1000, 0, 10_000), line.integer("rows", 100, 1, 1_000_000),
                line.integer("settle", 45, 0, 3600), line.integer("idle", 60, 1, 3600),
                line.integer("partitions", 1000, 0, 10_000), line.integer("messages", 2000, 1, 1_000_000),
                line.integer("message-bytes", 1_000_000, 1, 16_000_000), line.has("kafka-consumer"),
                new FreshNode.Options(Distribution.at(line.path("distribution")),
                        Objects.requireNonNullElse(HeapSize.of(line), HeapSize.SCRIPT_DEFAULT), line.all("jvm")),
                line.path("keep"));
    }

    /** What the nodes' configuration gets besides the usual keys. */
    String nodeYaml() {
        return usesKafkaConsumer ? "kafka:\n  group_member: kafka_consumer\n" : "";
    }
}
