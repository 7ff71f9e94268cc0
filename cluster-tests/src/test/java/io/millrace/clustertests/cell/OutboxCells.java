package io.millrace.clustertests.cell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlClient;
import io.millrace.clustertests.sql.SqlException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Kafka to a table and back to Kafka: a {@code read_committed} reader gets each row once. */
final class OutboxCells {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int PARTITIONS = 3;

    private OutboxCells() {}

    static List<Cell> all() {
        List<Cell> cells = new ArrayList<>();
        for (String failpoint : List.of("commit.3.before", "commit.3.after", "outbox.1.before", "outbox.1.after",
                "outbox.2.after",
                "outbox.3.after", "outbox.4.after", "outbox.5.after")) {
            cells.add(new Cell("X1." + failpoint, "kill -9 at " + failpoint + " while a view writes to Kafka", false,
                    underLoad((rig, _) -> killed(rig, failpoint))));
        }
        cells.add(new Cell("X2", "the sender of an outbox stands still in a transaction, and another takes over", false,
                underLoad((rig, _) -> zombie(rig))));
        cells.add(
                new Cell("X3", "the only copy of unsent messages is wiped", false, underLoad((rig, _) -> wiped(rig))));
        cells.add(new Cell("X4", "INSERTs through a view into Kafka: repeated, too large, and refused by the broker",
                false, OutboxCells::inserts));
        return cells;
    }

    private static Cell.Fault underLoad(Cell.Fault fault) {
        return (rig, random) -> {
            String topic = "out_" + random.nextInt(1_000_000);
            Node node = rig.nodes().getFirst();
            Topics.create(rig.cluster().bootstrap(), topic, PARTITIONS);
            rig.settle();
            long last = node.sql().number("SELECT max(sequence) FROM " + Rig.TABLE);
            node.sql()
                    .run("CREATE TABLE out_queue (sequence UInt64) ENGINE = Kafka('{broker}', '" + topic
                            + "', 'out', 'TSV')");
            node.sql().run("CREATE MATERIALIZED VIEW out_mv TO out_queue AS SELECT sequence FROM " + Rig.TABLE);
            rig.resume();
            Await.until("messages come", TIMEOUT, () -> !read(rig, topic).isEmpty());
            fault.fire(rig, random);
            rig.awaitProgress(node);
            rig.settle();
            awaitSent(rig);
            List<Long> sent = read(rig, topic).stream()
                    .map(message -> Long.valueOf(message.value().strip()))
                    .sorted()
                    .toList();
            assertThat(sent.toString().replace(" ", ""))
                    .isEqualTo(node.sql()
                            .value("SELECT arraySort(groupArray(sequence)) FROM " + Rig.TABLE + " WHERE sequence > "
                                    + last));
            rig.say("  " + sent.size() + " rows are in the topic once");
            node.sql().run("DROP TABLE out_mv, out_queue SYNC");
        };
    }

    private static void killed(Rig rig, String failpoint) throws Exception {
        Node victim = failpoint.startsWith("commit") ? rig.owner(0) : sender(rig.nodes());
        Rig.arm(victim, failpoint + "=halt");
        if (failpoint.matches("outbox\\.[12].*")) {
            Rig.arm(victim, "outbox.4.after=error"); // sends it back to step 1
        }
        rig.awaitHalt(victim, failpoint);
        rig.comeBack(victim);
    }

    private static void zombie(Rig rig) throws Exception {
        Node old = sender(rig.nodes());
        Rig.arm(old, "outbox.3.after=pause:120000");
        rig.awaitHeld(old, "outbox.3.after");
        old.process().suspend();
        Node next = sender(rig.others(old));
        Await.until(next + " has sent", TIMEOUT, () -> Rig.failpoint(next, "outbox.5.after").reached() > 0);
        old.process().resume();
        Rig.disarm(old, "outbox.3.after");
    }

    private static void wiped(Rig rig) throws Exception {
        Node victim = rig.owner(0);
        rig.settle(); // only the last block may be lost
        Rig.arm(victim, "commit.3.after=halt");
        rig.producer().resume();
        rig.awaitHalt(victim, "commit.3.after");
        Cluster.deleteTree(victim.data());
        Files.createDirectories(victim.data());
        rig.resume();
        rig.comeBack(victim);
    }

    private static void inserts(Rig rig, RandomGenerator random) throws Exception {
        String topic = "out_" + random.nextInt(1_000_000);
        SqlClient sql = rig.nodes().getFirst().sql();
        Topics.create(rig.cluster().bootstrap(), topic, PARTITIONS);
        sql.run("CREATE TABLE out_rows (s String) ENGINE = ReplicatedMergeTree ORDER BY tuple()");
        sql.run("CREATE TABLE out_queue (s String, _key String, `_headers.name` Array(String), `_headers.value` Array(String), _tombstone Bool)"
                + " ENGINE = Kafka('{broker}', '" + topic + "', 'out', 'TSV')"
                + " SETTINGS kafka_map_virtual_columns_on_write = 1, kafka_compression_codec = 'zstd'");
        sql.run("CREATE MATERIALIZED VIEW out_mv TO out_queue AS SELECT s, 'k' AS _key, ['h'] AS `_headers.name`, ['v'] AS `_headers.value`,"
                + " s = '' AS _tombstone FROM out_rows");
        for (Node node : rig.nodes()) {
            node.sql().run("INSERT INTO out_rows VALUES ('a'), ('')");
            assertThat(status(node, "unsent_messages")).isEqualTo("0");
        }
        sql.run("TRUNCATE TABLE out_rows");
        sql.run("SYSTEM RELOAD CONFIG");
        sql.run("INSERT INTO out_rows VALUES ('a'), ('')");
        sql.run("INSERT INTO out_rows SELECT repeat('xy', 1000000)");
        requireCode(sql, "INSERT INTO out_rows SELECT repeat('01234567890123456789', 1000000)", 131);

        limitMessages(rig, topic, 200); // the marker that aborts a transaction must still fit
        String noise = random.ints(1000, 'a', 'z').mapToObj(Character::toString).collect(Collectors.joining());
        requireCode(sql, "INSERT INTO out_rows SETTINGS max_execution_time = 3 VALUES ('discarded" + noise + "')", 319);
        rig.fired();
        requireCode(sql, "DROP TABLE out_queue", 305);
        sql.run("TRUNCATE TABLE out_queue");
        requireCode(sql, "INSERT INTO out_rows SETTINGS max_execution_time = 3 VALUES ('" + noise + "')", 319);
        Await.until("the reason is shown", TIMEOUT,
                () -> status(sender(rig.nodes()), "reason").contains("larger than"));
        sql.run("DETACH TABLE out_queue");
        limitMessages(rig, topic, 10_000);
        sql.run("ATTACH TABLE out_queue");
        awaitSent(rig);
        sql.run("ALTER TABLE out_queue MODIFY SETTING kafka_view_delivery = 'at_least_once'");
        sql.run("INSERT INTO out_rows VALUES ('end')");
        assertThat(status(rig.nodes().getFirst(), "delivery")).isEqualTo("at_least_once");

        List<ConsumerRecord<String, String>> sent = read(rig, topic);
        assertThat(sent).extracting(message -> message.serializedValueSize())
                .containsExactly(2, -1, 2, -1, 2_000_001, 1001, 4);
        assertThat(sent)
                .allMatch(message -> message.key().equals("k") && message.headers().lastHeader("h").value()[0] == 'v');
        sql.run("DROP TABLE out_mv, out_queue, out_rows SYNC");
    }

    private static void limitMessages(Rig rig, String topic, int maxBytes) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        ConfigEntry limit = new ConfigEntry("max.message.bytes", Integer.toString(maxBytes));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", rig.cluster().bootstrap()))) {
            admin.incrementalAlterConfigs(Map.of(resource, List.of(new AlterConfigOp(limit, AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            while (!admin.describeConfigs(List.of(resource))
                    .all()
                    .get()
                    .get(resource)
                    .get(limit.name())
                    .value()
                    .equals(limit.value())) {
                Thread.sleep(50);
            }
            Thread.sleep(1000); // the logs get the limit a moment after the metadata, and nothing shows when
        }
    }

    private static void requireCode(SqlClient sql, String statement, int code) {
        assertThatThrownBy(() -> sql.run(statement), statement)
                .isInstanceOfSatisfying(SqlException.class,
                        e -> assertThat(e.code()).as(e.getMessage()).isEqualTo(code));
    }

    private static String status(Node node, String column) throws IOException, InterruptedException {
        return node.sql().value("SELECT " + column + " FROM system.kafka_outboxes WHERE table = 'out_queue'");
    }

    private static Node sender(List<Node> among) throws InterruptedException {
        List<Node> senders = new ArrayList<>();
        Await.until("one of " + among + " sends", TIMEOUT, () -> {
            for (Node node : among) {
                if (status(node, "is_sender").equals("1")) {
                    senders.add(node);
                }
            }
            return !senders.isEmpty();
        });
        return senders.getFirst();
    }

    private static void awaitSent(Rig rig) throws InterruptedException {
        for (Node node : rig.nodes()) {
            Await.until(node + " has an empty outbox", TIMEOUT,
                    () -> status(node, "delivery = 'exactly_once' AND unsent_messages = 0").equals("1"),
                    () -> node.explain(20));
        }
    }

    /** Waits for transactions that are open now. */
    private static List<ConsumerRecord<String, String>> read(Rig rig, String topic) throws InterruptedException {
        List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
                .mapToObj(i -> new TopicPartition(topic, i))
                .toList();
        List<ConsumerRecord<String, String>> messages = new ArrayList<>();
        try (KafkaConsumer<String, String> all = consumer(rig, "read_uncommitted");
                KafkaConsumer<String, String> committed = consumer(rig, "read_committed")) {
            Map<TopicPartition, Long> ends = all.endOffsets(partitions);
            committed.assign(partitions);
            committed.seekToBeginning(partitions);
            Await.until(topic + " is read", TIMEOUT, () -> {
                committed.poll(Duration.ofMillis(200)).forEach(messages::add);
                return partitions.stream().allMatch(partition -> committed.position(partition) >= ends.get(partition));
            });
        }
        return messages;
    }

    private static KafkaConsumer<String, String> consumer(Rig rig, String isolation) {
        return new KafkaConsumer<>(
                Map.of("bootstrap.servers", rig.cluster().bootstrap(), "isolation.level", isolation, "max.poll.records",
                        100_000),
                new StringDeserializer(), new StringDeserializer());
    }
}
