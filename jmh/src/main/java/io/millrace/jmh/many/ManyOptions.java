package io.millrace.jmh.many;

import io.millrace.api.terminal.Within;
import io.millrace.jmh.measure.HeapSize;
import io.millrace.jmh.measure.NodeOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The sizes of a run. */
@Command(name = "./jmh/run many-tables", description = """
        Starts a Kafka broker, a ZooKeeper and one node. Creates many pipelines, each with its
        own topic, group, Kafka table, view and MergeTree table. Feeds them, lets them idle, and
        wakes some. A second node has pipelines that each get a message a second. A third reads
        one wide topic of large messages. Prints the costs beside their targets. The exit status
        is 1 if a target is missed, or a row is missing or doubled. The default sizes take about
        ten minutes and 6 GB of disk. Linux only.
        """)
final class ManyOptions {
    @Option(names = "--tables", paramLabel = "N", description = "pipelines; 0 skips this part")
    @Within(least = 0, most = 10_000)
    int tables = 1000;
    @Option(names = "--rows", paramLabel = "N", description = "messages for each")
    @Within(least = 1, most = 1_000_000)
    int rows = 100;
    @Option(names = "--settle", paramLabel = "SECONDS", description = "between the last row and the idle measurement")
    @Within(least = 0, most = 3600)
    int settleSeconds = 45;
    @Option(names = "--idle", paramLabel = "SECONDS", description = "length of the idle measurement")
    @Within(least = 1, most = 3600)
    int idleSeconds = 60;
    @Option(names = "--busy", paramLabel = "N", description = "pipelines that get a message a second each; 0 skips this part")
    @Within(least = 0, most = 10_000)
    int busy = 200;

    @Option(names = "--busy-seconds", paramLabel = "N", description = "for how long; the second half is measured")
    @Within(least = 20, most = 86_400)
    int busySeconds = 140;

    @Option(names = "--partitions", paramLabel = "N", description = "of the wide topic; 0 skips this part")
    @Within(least = 0, most = 10_000)
    int partitions = 1000;
    @Option(names = "--messages", paramLabel = "N", description = "in the wide topic")
    @Within(least = 1, most = 1_000_000)
    int messages = 2000;
    @Option(names = "--message-bytes", paramLabel = "N", description = "text in each of them")
    @Within(least = 1, most = 16_000_000)
    int messageBytes = 1_000_000;
    @Option(names = "--kafka-consumer", description = """
            Kafka's own consumer is the member of each group, as with group_member = kafka_consumer; it misses \
            the targets""")
    private boolean usesKafkaConsumer;
    @Mixin
    final NodeOptions node = new NodeOptions(HeapSize.SCRIPT_DEFAULT);

    /** What the nodes' configuration gets besides the usual keys. */
    String nodeYaml() {
        return usesKafkaConsumer ? "kafka:\n  group_member: kafka_consumer\n" : "";
    }
}
