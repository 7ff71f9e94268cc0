package io.millrace.clustertests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.millrace.clustertests.oracle.IdenticalReplicas;
import io.millrace.clustertests.oracle.ProducerRecordBook;
import io.millrace.clustertests.oracle.RecordingProducer;
import io.millrace.clustertests.oracle.TableComparison;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Distribution;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs by {@code cluster-tests/run upgrade}, which builds the older release: {@code upgrade.older} is its distribution, with which the
 * nodes begin. With {@code upgrade.retired} the older one is below format level 8.
 */
@Tag("slow")
@EnabledIfSystemProperty(named = "upgrade.older", matches = ".+")
class UpgradeIT {
    private static final long MESSAGES = Long.getLong("upgrade.messages", 60_000);
    private static final double RATE = Integer.getInteger("upgrade.rate", 1_000);
    private static final int PARTITIONS = 4;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(5);
    private static final boolean IS_RETIRED = Boolean.getBoolean("upgrade.retired");
    private static final String EXACT_VALUES = "input_format_exact_values";
    /** What waits for the last node: a statement for each kind of gate that format level 9 has. */
    private static final List<String> LEVEL_9 = List.of("CREATE VIEW sized AS SELECT byteSize(a) FROM changed",
            "CREATE VIEW cast_view AS SELECT CAST(a AS String) AS s FROM changed SETTINGS cast_keep_nullable = 1",
            "CREATE TABLE paths (j JSON(a String, a.b UInt8)) ENGINE = MergeTree ORDER BY tuple()",
            "CREATE MATERIALIZED VIEW archive ENGINE = MergeTree ORDER BY query_id AS SELECT query_id FROM system.query_log");
    /** What needed all nodes at one level in release 0.4, and now works beside it. */
    private static final List<String> LEVEL_8 = List.of(
            "CREATE VIEW partial AS SELECT a FROM changed SETTINGS skip_unavailable_parts = 1",
            "CREATE TABLE source (a UInt64) ENGINE = MergeTree ORDER BY a", "INSERT INTO source VALUES (1), (2), (3)",
            "CREATE MATERIALIZED VIEW doubled ENGINE = MergeTree ORDER BY a POPULATE AS SELECT 2 * a AS a FROM source",
            "REPROCESS VIEW doubled PARTITION ALL", "BACKUP TABLE source TO File('upgrade')",
            "RESTORE TABLE source AS restored FROM File('upgrade')",
            "ALTER TABLE restored ON CLUSTER default DELETE WHERE a = 3 SETTINGS mutations_sync = 2");
    /** What came with format level 7. The Kafka tables have no view, so they connect to nothing. */
    private static final List<String> LEVEL_7 = List.of(
            "CREATE TABLE msk (a UInt8) ENGINE = Kafka('127.0.0.1:1', 't', 'g', 'CSV') SETTINGS kafka_sasl_mechanism = 'AWS_MSK_IAM'",
            "CREATE TABLE coalescing (a UInt8, b Nullable(UInt8)) ENGINE = CoalescingMergeTree ORDER BY a",
            "CREATE TABLE cloud (a UInt8) ENGINE = SharedMergeTree ORDER BY a",
            "CREATE TABLE several (sequence UInt64) ENGINE = Merge(currentDatabase(), '^stored$')",
            "CREATE TABLE clock (a Time, b Time64(3)) ENGINE = MergeTree ORDER BY a",
            "CREATE TABLE bitmaps (a AggregateFunction(groupBitmap, UInt32)) ENGINE = AggregatingMergeTree ORDER BY ()",
            "CREATE TABLE latest (a AggregateFunction(sumArgMax, UInt8, UInt8)) ENGINE = AggregatingMergeTree ORDER BY ()",
            "CREATE DICTIONARY direct (sequence UInt64, body String) PRIMARY KEY sequence SOURCE(CLICKHOUSE(TABLE 'stored')) LAYOUT(DIRECT())",
            "CREATE TABLE projected (a UInt8, b UInt8, PROJECTION by_b (SELECT * ORDER BY b)) ENGINE = MergeTree ORDER BY a",
            "ALTER TABLE stored ADD PROJECTION counts (SELECT partition, count() GROUP BY partition)",
            "CREATE VIEW correlated AS SELECT number FROM numbers(3) WHERE EXISTS (SELECT 1 FROM stored WHERE sequence = number)",
            "CREATE TABLE filed (a UInt8) ENGINE = File(CSV)",
            "CREATE TABLE growing (a UInt8) ENGINE = Kafka('127.0.0.1:1', 't', 'h', 'JSONEachRow') SETTINGS kafka_new_fields = 'add'",
            "CREATE USER analyst IDENTIFIED BY 'secret'",
            "CREATE VIEW defined DEFINER = default SQL SECURITY DEFINER AS SELECT sequence FROM stored",
            "GRANT SELECT ON default.changed TO analyst", "SYSTEM STOP MERGES ON CLUSTER default coalescing");
    /** So many that the upgraded node is the executor of some. */
    private static final int OLD_PARTITIONS = 12;
    /** Enough for a merge to be due at once. */
    private static final int OLD_INSERTS = 10;

    @RegisterExtension
    static final ClusterFixture FIXTURE = ClusterFixture.laidOut(new Cluster.Spec("upgrade", 2, 5_000, 6_000));

    private final Cluster cluster = FIXTURE.cluster();
    private final Distribution older = Distribution.at(Path.of(System.getProperty("upgrade.older", "")));
    private final Distribution newer = Distribution.find();

    private static void run(Node node, String statement) throws Exception {
        node.sql().run(statement);
    }

    private Node start(int number, Distribution with) throws Exception {
        stop(number);
        Node node = cluster.with(with, cluster.nodes().get(number));
        node.process().start();
        return node;
    }

    private void stop(int number) throws Exception {
        Node node = cluster.nodes().get(number);
        if (node.process().isAlive()) {
            node.process().stop(STOP_TIMEOUT);
        }
    }

    private void demandRefusedStart(int number, Distribution with, String... words) throws Exception {
        Node node = start(number, with);
        assertThat(node.process().awaitExit(Cluster.START_TIMEOUT)).as(node.explain(20)).isOne();
        String output = node.process().tail(5);
        assertThat(output).contains(words);
        System.out.println("upgrade: " + node + " does not start: " + output);
    }

    private void restart(int number, Distribution with, String what) throws Exception {
        Node after = start(number, with);
        after.awaitReady(Cluster.START_TIMEOUT);
        System.out.println("upgrade: " + after + " " + what);
    }

    /** Statements of either release reach the other. */
    private void makeTables(String suffix) throws Exception {
        List<Node> nodes = cluster.nodes();
        for (int i = 0; i < nodes.size(); i++) {
            String table = "made_" + suffix + i;
            run(nodes.get(i), "CREATE TABLE " + table + " (a UInt64, b String) ENGINE = MergeTree ORDER BY a");
            run(nodes.get(i), "ALTER TABLE " + table + " ADD COLUMN c Array(String)");
            run(nodes.get(1 - i), "INSERT INTO " + table + " VALUES (1, 'x', ['y'])");
            for (Node node : nodes) {
                Await.until(node + " has the row of " + table, DRAIN_TIMEOUT,
                        () -> node.sql().number("SELECT count() FROM " + table + " WHERE has(c, 'y')") == 1);
            }
            run(nodes.get(i), "DROP TABLE " + table);
        }
    }

    private void demandLevel9Refused(String olderNode) {
        for (String statement : LEVEL_9) {
            SqlException refusal = catchThrowableOfType(SqlException.class,
                    () -> run(cluster.nodes().getFirst(), statement));
            assertThat(refusal).as(statement).hasMessageContaining(olderNode);
            assertThat(refusal.code()).isEqualTo(344);
            System.out.println("upgrade: refused: " + refusal.getMessage());
        }
    }

    /** The statements that are proposed for the topic. */
    private List<String> proposedStatements() throws Exception {
        return cluster.nodes()
                .getFirst()
                .sql()
                .rows("SELECT value FROM proposePipeline('" + cluster.bootstrap()
                        + "', 'upgrade') WHERE kind = 'statement' AND name = 'queue'")
                .stream()
                .map(List::getFirst)
                .toList();
    }

    private void runOnFirst(List<String> statements) throws Exception {
        for (String statement : statements) {
            run(cluster.nodes().getFirst(), statement);
        }
    }

    /** Each node has applied {@link #LEVEL_7}, and can call the other. */
    private void awaitLevel7() throws Exception {
        awaitRows("SELECT table FROM system.grants WHERE user_name = 'analyst'", List.of(List.of("changed")));
        awaitRows("SELECT name FROM system.projections WHERE table = 'stored'", List.of(List.of("counts")));
        for (Node node : cluster.nodes()) {
            assertThat(node.sql().run("SYSTEM FLUSH LOGS ON CLUSTER default").lines()).hasSize(2);
            assertThat(node.sql().number("SELECT count() FROM clusterAllReplicas(default, system.one)")).isEqualTo(2);
        }
    }

    private void awaitLevel8() throws Exception {
        awaitRows("SELECT sum(a) FROM doubled", List.of(List.of("12")));
        awaitRows("SELECT sum(a) FROM restored", List.of(List.of("3")));
    }

    /** Waits until this share of the messages is sent, and every node has stored it. */
    private void awaitIngestion(RecordingProducer producer, ProducerRecordBook registry, double share)
            throws Exception {
        send(producer, registry, share);
        long sentCount = registry.count();
        for (Node node : cluster.nodes()) {
            Await.until(node + " has the messages that were sent", DRAIN_TIMEOUT,
                    () -> node.sql().number("SELECT count() FROM stored") >= sentCount);
        }
    }

    private void awaitRows(String query, List<List<String>> rows) throws Exception {
        for (Node node : cluster.nodes()) {
            Await.until(node + " answers " + query + " with " + rows, DRAIN_TIMEOUT,
                    () -> node.sql().rows(query).equals(rows));
        }
    }

    /** Writes, on the first node, what needs one of the format levels 2 to 6. */
    private void useFeatures() throws Exception {
        for (String statement : List.of("OPTIMIZE TABLE stored FINAL",
                "ALTER TABLE changed UPDATE b = b + 1 WHERE a = 1",
                "DELETE FROM changed WHERE a = 2 SETTINGS lightweight_deletes_sync = 1",
                "ALTER TABLE changed DETACH PARTITION 3", "ALTER TABLE changed MODIFY COLUMN b UInt64",
                "INSERT INTO changed SETTINGS async_insert = 1 VALUES (4, 40)",
                "CREATE VIEW running AS SELECT a, sum(b) OVER (ORDER BY a) AS total FROM changed",
                "CREATE TABLE typed (n UInt64 CODEC(DoubleDelta, ZSTD(3)), ip IPv4, body JSON, v Variant(UInt8, String))"
                        + " ENGINE = MergeTree ORDER BY n",
                "INSERT INTO typed SELECT number * number, '10.0.0.1', '{\"user\": \"Ann\"}', 'x' FROM numbers(10000)",
                "OPTIMIZE TABLE typed FINAL")) {
            run(cluster.nodes().getFirst(), statement);
        }
    }

    private void awaitFeatures() throws Exception {
        awaitRows("SELECT a, total FROM running ORDER BY a", List.of(List.of("1", "11"), List.of("4", "51")));
        awaitRows("SELECT ip, toString(body.user), toString(v), uniqExact(n) FROM typed GROUP BY ALL",
                List.of(List.of("10.0.0.1", "Ann", "x", "10000")));
    }

    private void writeOldParts(Node node) throws Exception {
        run(node, "CREATE TABLE old_parts (a UInt64, b String) ENGINE = MergeTree PARTITION BY a % " + OLD_PARTITIONS
                + " ORDER BY b");
        for (int i = 0; i < OLD_INSERTS; i++) {
            run(node, "INSERT INTO old_parts VALUES " + IntStream.range(i * OLD_PARTITIONS, (i + 1) * OLD_PARTITIONS)
                    .mapToObj(a -> "(" + a + ", 'b" + a + "')")
                    .collect(Collectors.joining(", ")));
        }
    }

    private void awaitOldPartsMerged() throws Exception {
        for (Node node : cluster.nodes()) {
            Await.until(node + " has a merged part in each partition of old_parts", DRAIN_TIMEOUT, () -> node.sql()
                    .number("SELECT uniqExact(partition) FROM system.parts WHERE active AND table = 'old_parts' AND level > 0") == OLD_PARTITIONS);
            assertThat(node.sql().rows("SELECT a, b FROM old_parts ORDER BY a")).isEqualTo(
                    IntStream.range(0, OLD_INSERTS * OLD_PARTITIONS)
                            .mapToObj(a -> List.of(Integer.toString(a), "b" + a))
                            .toList());
        }
        System.out.println("upgrade: " + OLD_INSERTS * OLD_PARTITIONS + " parts of the older release are merged into "
                + IdenticalReplicas.check(cluster.nodes(), "default", "old_parts"));
    }

    /** Waits until this share of the messages is sent. A fifth more follows during the next steps, so some are left for the last. */
    private static void send(RecordingProducer producer, ProducerRecordBook registry, double share)
            throws InterruptedException {
        producer.allow(Math.min(MESSAGES, (long) (MESSAGES * (share + 0.2))));
        Await.until("part of the messages is sent", DRAIN_TIMEOUT, () -> registry.count() >= MESSAGES * share);
    }

    private void upgradeNodeByNode(RecordingProducer producer, ProducerRecordBook registry) throws Exception {
        restart(0, newer, "is upgraded");
        makeTables("mixed");
        demandLevel9Refused("format level 8");
        runOnFirst(LEVEL_7);
        awaitLevel7();
        useFeatures();
        awaitFeatures();
        runOnFirst(LEVEL_8);
        awaitLevel8();
        awaitOldPartsMerged();
        awaitIngestion(producer, registry, 0.35);
        restart(0, older, "is back at the older release");
        makeTables("back");
        awaitLevel7();
        awaitFeatures();
        awaitLevel8();
        // The older release reads the backup that the newer one has made.
        runOnFirst(List.of("RESTORE TABLE source AS restored_back FROM File('upgrade')"));
        awaitRows("SELECT sum(a) FROM restored_back", List.of(List.of("6")));
        send(producer, registry, 0.5);
        restart(0, newer, "is upgraded again");
        assertThat(proposedStatements()).singleElement().asString().contains(EXACT_VALUES);
        stop(1);
        demandLevel9Refused("(stopped, format level 8)");
        restart(1, newer, "is upgraded");
    }

    private void upgradeWithAllStopped(RecordingProducer producer, ProducerRecordBook registry) throws Exception {
        demandRefusedStart(0, newer, "cannot run beside", "stop all nodes", "to release 0.4 first");
        restart(0, older, "is back at the older release");
        makeTables("back");
        send(producer, registry, 0.3);
        stop(0);
        stop(1);
        restart(0, newer, "is upgraded, and alone");
        Node first = cluster.nodes().getFirst();
        // The other node may have merged just before its stop. Such a part is made again after a minute, and OPTIMIZE needs it.
        Await.until(first + " has made the parts again that only the stopped node has", DRAIN_TIMEOUT,
                () -> first.sql().number("SELECT count() FROM system.replication_queue WHERE table = 'stored'") == 0);
        useFeatures();
        runOnFirst(LEVEL_7);
        long sentCount = registry.count();
        Await.until(first + " ingests alone", DRAIN_TIMEOUT,
                () -> first.sql().number("SELECT count() FROM stored") >= sentCount);
        demandRefusedStart(1, older, "/cluster/id", "upgrade the node");
        restart(1, newer, "is upgraded");
        runOnFirst(LEVEL_8);
    }

    @Test
    @Timeout(1_800)
    void aClusterIsUpgradedWhileMessagesAreSent() throws Exception {
        cluster.nodes().forEach(node -> cluster.with(older, node));
        cluster.startAll();
        Topics.create(cluster.bootstrap(), "upgrade", PARTITIONS);
        Node first = cluster.nodes().getFirst();
        run(first,
                "CREATE TABLE stored (sequence UInt64, body String, partition UInt64, offset UInt64) ENGINE = MergeTree"
                        + " PARTITION BY sequence % 2 ORDER BY (partition, offset)");
        run(first, "CREATE TABLE queue (sequence UInt64, body String) ENGINE = Kafka SETTINGS kafka_broker_list = '"
                + cluster.bootstrap() + "', kafka_topic_list = 'upgrade', kafka_group_name = 'upgrade',"
                + " kafka_format = 'JSONEachRow', kafka_max_block_size = 1000, kafka_flush_interval_ms = 400");
        run(first, "CREATE MATERIALIZED VIEW mv TO stored AS"
                + " SELECT sequence, body, _partition AS partition, _offset AS offset FROM queue");
        writeOldParts(first);
        run(first, "CREATE TABLE changed (a UInt8, b UInt8) ENGINE = MergeTree PARTITION BY a ORDER BY a");
        run(first, "INSERT INTO changed VALUES (1, 10), (2, 20), (3, 30)");
        ProducerRecordBook registry = new ProducerRecordBook(PARTITIONS);
        try (RecordingProducer producer = new RecordingProducer(cluster.bootstrap(), "upgrade", registry, new Random(1),
                MESSAGES, RATE)) {
            producer.start();
            send(producer, registry, 0.1);
            if (IS_RETIRED) {
                upgradeWithAllStopped(producer, registry);
            } else {
                upgradeNodeByNode(producer, registry);
            }
            makeTables("upgraded");
            runOnFirst(LEVEL_9);
            awaitLevel8();
            awaitLevel7();
            awaitFeatures();
            run(cluster.nodes().getFirst(), "OPTIMIZE TABLE typed FINAL");
            IdenticalReplicas.check(cluster.nodes(), "default", "typed");
            awaitFeatures();
            awaitOldPartsMerged();
            Await.until("a proposal has " + EXACT_VALUES, DRAIN_TIMEOUT,
                    () -> proposedStatements().getFirst().contains(EXACT_VALUES));
            send(producer, registry, 1);
            producer.check();
        }
        compare(registry);
        run(cluster.nodes().getFirst(), "ALTER TABLE stored MATERIALIZE PROJECTION counts SETTINGS mutations_sync = 2");
        awaitRows("SELECT count() FROM stored WHERE partition < 100 SETTINGS force_optimize_projection = 1",
                List.of(List.of(Long.toString(MESSAGES))));
    }

    private void compare(ProducerRecordBook registry) throws Exception {
        List<String> differences = new ArrayList<>();
        for (Node node : cluster.nodes()) {
            Await.until(node + " has all rows", DRAIN_TIMEOUT,
                    () -> node.sql().number("SELECT count() FROM stored") >= MESSAGES);
            TableComparison comparison = TableComparison.of(node.sql().within(Duration.ofMinutes(5)), "stored",
                    new TableComparison.Columns("partition", "offset", "sequence", "body"), registry);
            System.out.println("upgrade: " + node + " " + comparison);
            if (!comparison.isEqual()) {
                differences.add(node + ": " + comparison);
            }
        }
        assertThat(differences).isEmpty();
        assertThat(IdenticalReplicas.check(cluster.nodes(), "default", "stored")).isPositive();
    }
}
