package io.millrace.server.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.http.NoticeHeader;
import io.millrace.coordination.commit.CommitFailpoints;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.database.table.outbox.topic.OutboxFailpoints;
import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.AdminRun;
import io.millrace.server.main.SavedDirectory;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import io.millrace.storage.replica.ReplicaFailpoints;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What views send to topics and lakes arrives once, or a statement fails and says why. The broker does not have KIP-890. */
final class OutboxIT {
    private static final String NODE = "s1r1";
    private static final String STRICT = "exactly_once=strict";
    private static final int PARTITIONS = 3;

    @TempDir
    private static Path dir;
    private static EndTxnProxy proxy;
    private static EmbeddedBroker broker;
    private static ShardedCluster cluster;
    private static TestNode node;
    /** Also the name of the topic that the test writes to. */
    private final String database = "db" + UUID.randomUUID().toString().replace("-", "");
    private final Set<String> armed = new HashSet<>();
    private int sentCount;

    @BeforeAll
    static void start() throws Exception {
        proxy = new EndTxnProxy();
        broker = new EmbeddedBroker(Map.of("advertised.listeners", "PLAINTEXT://" + proxy.address()));
        proxy.forwardTo(broker.bootstrap());
        try (Admin admin = admin()) {
            admin.updateFeatures(
                    Map.of("transaction.version",
                            new FeatureUpdate((short) 1, FeatureUpdate.UpgradeType.SAFE_DOWNGRADE)),
                    new UpdateFeaturesOptions()).all().get();
        }
        cluster = ShardedCluster.of(dir.resolve("cluster"), keys(), 1);
        node = cluster.node(NODE);
    }

    private static String keys() throws IOException {
        return """
                test: {failpoints: true}
                ingest_pool_size: 2
                user_files_path: %s
                backups: {allowed_path: %s}
                profiles: {default: {stream_flush_interval_ms: 50, stream_poll_timeout_ms: 20}}
                """.formatted(Files.createDirectories(dir.resolve("files")), dir.resolve("backups"));
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        broker.close();
        proxy.close();
    }

    @BeforeEach
    void createOutput() throws Exception {
        broker.createTopic(database, 1);
        node.run("CREATE DATABASE " + database);
        run(kafkaTable("out", database), kafkaTable("back", database));
    }

    @AfterEach
    void disarmAll() {
        List.copyOf(armed).forEach(this::disarm);
    }

    @Test
    void aDetachedTableIsNotDroppedWithUnsentMessages() throws Exception {
        arm(OutboxFailpoints.BEFORE_FENCE, "error@every");
        consume("out");
        send(100);
        await("SELECT unsent_messages FROM system.kafka_outboxes WHERE database = '$'", "100");
        run("DROP VIEW forward", "DETACH TABLE out");

        assertThat(ask("DROP DATABASE $ SYNC")).contains("Code: 305", "Shard 01", "ATTACH TABLE " + database + ".out");

        disarm(OutboxFailpoints.BEFORE_FENCE);
        run("ATTACH TABLE out", "DROP TABLE out SYNC");
        awaitTopic("count(), uniqExact(k)", "100\t100");
    }

    @Test
    void anInsertNamesAnyColumnsInAnyOrder() throws Exception {
        run("DROP TABLE out", "DROP TABLE back");
        for (String table : List.of("out", "back")) {
            run(kafkaTable(table, database).replaceFirst("\\(.*?\\)", "(k UInt32, a String, b String)"));
        }

        run("INSERT INTO out (k, b, a) VALUES (1, 'b', 'a')", "INSERT INTO out (b, k) VALUES ('b', 2)",
                "INSERT INTO out (b, a, k) SELECT 'b', 'a', 3");

        awaitTopic("groupArray((k, a, b))", "[(1,'a','b'),(2,'','b'),(3,'a','b')]");
    }

    @Test
    void aLateEndTxnDoesNotCommitTheNextTransaction() throws Exception {
        run("CREATE TABLE t (k UInt32) ENGINE = Null", "CREATE MATERIALIZED VIEW forward TO out AS SELECT k FROM t",
                "INSERT INTO t VALUES (1)");
        proxy.holdNextEndTxn();
        run("INSERT INTO t VALUES (2)");
        long endOffset = awaitTopicEnd(4); // each message is followed by the marker of its commit
        arm(OutboxFailpoints.AFTER_SEND, "pause:120000");
        FutureTask<String> third = inBackground("INSERT INTO t VALUES (3)");
        cluster.awaitPaused(NODE, OutboxFailpoints.AFTER_SEND);
        awaitTopicEnd(endOffset + 1);

        proxy.release();

        // The sender fails before it has committed its progress, and so sends the message again.
        try (Admin admin = admin()) {
            admin.fenceProducers(List.of(senderId())).all().get();
        }
        disarm(OutboxFailpoints.AFTER_SEND);
        assertThat(third.get()).isEmpty();
        run("INSERT INTO t VALUES (4)");
        awaitTopic("max(k)", "4");
        awaitTopic("groupArray(k)", "[1,2,3,4]");
    }

    @Test
    void aProgressThatVanishesAfterATransactionStopsTheSending() throws Exception {
        arm(OutboxFailpoints.AFTER_COMMIT, "pause:120000");
        consume("out");
        send(1);
        cluster.awaitPaused(NODE, OutboxFailpoints.AFTER_COMMIT);
        awaitTopic("count()", "1");
        try (Admin admin = admin()) {
            admin.deleteConsumerGroups(List.of(senderId())).all().get();
        }
        // The sender fails to drop the part, and so begins again with reading the progress.
        arm(CommitFailpoints.BEFORE_CHANGE, "error@every");
        disarm(OutboxFailpoints.AFTER_COMMIT);

        String advice = "LIKE '%SYSTEM FLUSH OUTBOX $.out SETTINGS allow_duplicates = 1%TRUNCATE TABLE $.out%'";
        await("SELECT reason " + advice + " FROM system.kafka_outboxes WHERE database = '$'", "1");
        disarm(CommitFailpoints.BEFORE_CHANGE);
        await("SELECT severity, error " + advice
                + " FROM system.kafka_pipelines WHERE database = '$' AND table = 'queue'",
                "warning\t1");
        awaitTopic("count()", "1");
        run("SYSTEM FLUSH OUTBOX out SETTINGS allow_duplicates = 1");
        awaitTopic("count()", "2");
    }

    @Test
    void aRepeatAfterTruncateCommitsItsMessagesWithItsRows() throws Exception {
        String insert = "INSERT INTO t VALUES (1)";
        run("CREATE TABLE t (k UInt32) ENGINE = ReplicatedMergeTree ORDER BY k",
                "CREATE MATERIALIZED VIEW forward TO out AS SELECT k FROM t", insert, "TRUNCATE TABLE t");
        arm(ReplicaFailpoints.AFTER_VISIBLE, "pause:120000");
        FutureTask<String> repeat = inBackground(insert);
        cluster.awaitPaused(NODE, ReplicaFailpoints.AFTER_VISIBLE);

        assertThat(ask("SELECT count() FROM t")).isEqualTo("1");
        awaitTopic("count()", "2");
        disarm(ReplicaFailpoints.AFTER_VISIBLE);
        assertThat(repeat.get()).isEmpty();
    }

    @Test
    void aRepeatAfterDropPartitionSendsOnlyTheRowsThatItInsertsAgain() throws Exception {
        String insert = "INSERT INTO feed VALUES (1), (2), (3)";
        run("CREATE TABLE feed (k UInt32) ENGINE = Null",
                "CREATE TABLE t (k UInt32) ENGINE = ReplicatedMergeTree PARTITION BY k % 2 ORDER BY k",
                "CREATE MATERIALIZED VIEW store TO t AS SELECT k FROM feed",
                "CREATE MATERIALIZED VIEW forward TO out AS SELECT k FROM t", insert,
                "ALTER TABLE t DROP PARTITION 0", insert, insert, "ALTER TABLE t DROP PARTITION 0", insert, insert,
                "INSERT INTO feed VALUES (4)");

        assertThat(ask("SELECT arraySort(groupArray(k)) FROM t")).isEqualTo("[1,2,3,4]");
        awaitTopic("max(k)", "4");
        awaitTopic("groupArray(k)", "[1,2,3,2,2,4]");
    }

    @Test
    void aViewWithoutTransactionsGivesANoticeOrIsRefused() throws Exception {
        String keys = "kafka: {acks: 1}\n";
        try (TestNode other = TestNode.alone(dir.resolve(database), keys)) {
            other.run(kafkaTable("out", database), "CREATE TABLE t (k UInt32) ORDER BY k",
                    "CREATE MATERIALIZED VIEW forward TO out AS SELECT k FROM t");

            assertThat(other.send("", "INSERT INTO t VALUES (2)").headers().allValues(NoticeHeader.NAME))
                    .map(NoticeHeader::decode)
                    .singleElement()
                    .asString()
                    .contains("default.out without transactions");
            assertThat(other.ask(STRICT, "INSERT INTO t VALUES (1)")).contains("Code: 344", "rule transactions out");
            assertThat(other.ask("SELECT groupArray(k) FROM t")).isEqualTo("[2]");
        }
        broker.createTopic(database + "-in", PARTITIONS);
        send(1);
        try (TestNode strict = TestNode.alone(dir.resolve(database),
                keys + "profiles: {default: {exactly_once: strict}}\n")) {
            strict.run(kafkaTable("queue", database + "-in") + " SETTINGS kafka_flush_interval_ms = 50",
                    "CREATE MATERIALIZED VIEW store TO t AS SELECT k FROM queue");
            strict.await("SELECT inserted, error LIKE '%without transactions%' FROM system.kafka_pipelines"
                    + " WHERE table = 'queue'", "0\t1");
        }
        awaitTopic("groupArray(k)", "[2]");
    }

    @Test
    void aQuorumCoversAnOutbox() throws Exception {
        try (ShardedCluster pair = ShardedCluster.of(dir.resolve(database), keys(), 2)) {
            pair.node(NODE)
                    .run(lake("default"), "CREATE TABLE t (k UInt32) ENGINE = Null",
                            "CREATE MATERIALIZED VIEW forward TO lake AS SELECT k FROM t");
            pair.admin("s1r2", "failpoint", "arm", ReplicaFailpoints.BEFORE_FETCH + "=pause:120000").expect(0);
            String answer = pair.node(NODE)
                    .ask("insert_quorum=2&insert_quorum_timeout=200", "INSERT INTO t VALUES (1)");
            pair.admin("s1r2", "failpoint", "disarm", ReplicaFailpoints.BEFORE_FETCH).expect(0);

            assertThat(answer).contains("Code: 319", "the outbox of default.lake");
            assertThat(pair.node(NODE).ask(STRICT, "INSERT INTO t VALUES (2)")).isEmpty();
        }
    }

    @Test
    void aRepeatSendsNothingAfterTheShardOfItsFirstNodeWasRemoved() throws Exception {
        try (ShardedCluster shards = ShardedCluster.of(dir.resolve(database), keys(), 1, 1)) {
            TestNode staying = shards.node(NODE);
            String insert = "INSERT INTO t_all SETTINGS insert_deduplication_token = 'once' VALUES (2)";
            shards.node("s2r1")
                    .run(kafkaTable("out", database), "CREATE TABLE t (k UInt32) ORDER BY k",
                            "CREATE TABLE t_all AS t ENGINE = Distributed(default, default, t, k)",
                            "CREATE MATERIALIZED VIEW forward TO out AS SELECT k FROM t", insert);
            staying.run("SYSTEM START SHARD REBALANCE REMOVE SHARD '02'");
            staying.await("SELECT state, length(removed_shards) FROM system.rebalance", "DONE\t1");

            staying.run(insert, "INSERT INTO t_all VALUES (3)");
        }
        awaitTopic("max(k)", "3");
        awaitTopic("groupArray(k)", "[2,3]");
    }

    @Test
    void aRestoreSendsNoRowAgainUnlessThatIsAllowed() throws Exception {
        run(lake(database), "CREATE TABLE t (k UInt32) ORDER BY k");
        consume("t");
        run("CREATE MATERIALIZED VIEW to_topic TO out AS SELECT k FROM t",
                "CREATE MATERIALIZED VIEW to_lake TO lake AS SELECT k FROM t");
        send(100);
        awaitEverywhere(100, 100);
        run("BACKUP DATABASE $ TO File('$') FORMAT Null");
        send(60_000);
        awaitEverywhere(60_100, 60_100);

        // The new messages lie in the same fetches as the old ones. The second RESTORE comes before the consumer has caught up.
        String restore = "RESTORE DATABASE $ FROM File('$') SETTINGS replace_existing_tables = 1";
        run("SYSTEM STOP queue", "ALTER TABLE out MODIFY SETTING kafka_max_rows_per_message = 1");
        send(60_000);
        assertThat(ask(restore)).contains("RESTORED");
        assertThat(node.ask(STRICT, restore.replace("$", database))).contains("RESTORED");
        assertThat(ask("SELECT count() FROM t")).isEqualTo("100");
        run("SYSTEM START queue");
        awaitEverywhere(120_100, 120_100);
        assertThat(cluster.znodes().children("/cluster/delivered")).isEmpty();

        String repeating = restore + ", allow_duplicates = 1";
        assertThat(node.ask(STRICT, repeating.replace("$", database))).contains("Code: 344", "twice");
        assertThat(ask(repeating)).contains("RESTORED");
        awaitEverywhere(120_100, 240_100);
    }

    @Test
    void aRecoveredZooKeeperStillKnowsWhatATopicHadGotBeforeARestore() throws Exception {
        broker.createTopic(database + "-in", PARTITIONS);
        Path data = dir.resolve(database);
        String keys = keys() + "interserver_http_credentials: {user: u, password: secret}\n";
        String place = "File('" + database + "')";
        try (TestNode alone = TestNode.alone(data, keys)) {
            alone.run(kafkaTable("queue", database + "-in"), kafkaTable("out", database),
                    "CREATE TABLE t (k UInt32) ORDER BY k",
                    "CREATE MATERIALIZED VIEW store TO t AS SELECT k FROM queue",
                    "CREATE MATERIALIZED VIEW forward TO out AS SELECT k FROM queue",
                    "BACKUP TABLE t TO " + place + " FORMAT Null");
            send(10);
            alone.await("SELECT count() FROM t", "10");
            alone.run("SYSTEM PAUSE queue PERMANENTLY",
                    "RESTORE TABLE t FROM " + place + " SETTINGS replace_existing_tables = 1 FORMAT Null");
        }
        SavedDirectory.delete(data.resolve("zookeeper"));
        send(5);
        try (TestNode alone = TestNode.alone(data, keys)) {
            alone.await("SELECT 1", "1");
            AdminRun.of(alone, "recover", "--wait", "90", "--apply").expect(0, "ZooKeeper is rebuilt.");
            alone.run("SYSTEM START queue");
            alone.await("SELECT count() FROM t", "15");
            alone.run("SYSTEM FLUSH OUTBOX out");
        }
        awaitTopic("count(), uniqExact(k)", "15\t15");
    }

    private void awaitEverywhere(int rowCount, int outputCount) throws Exception {
        await("SELECT count(), uniqExact(k) FROM $.t", rowCount + "\t" + rowCount);
        run("SYSTEM FLUSH OUTBOX out", "SYSTEM FLUSH OUTBOX lake");
        awaitTopic("count(), uniqExact(k)", outputCount + "\t" + rowCount);
        assertThat(ask("SELECT count(), uniqExact(k) FROM file('$/data/**/*.parquet')"))
                .isEqualTo(outputCount + "\t" + rowCount);
    }

    private String lake(String inDatabase) {
        return "CREATE TABLE %s.lake (k Int64) ENGINE = IcebergLocal('%s') SETTINGS iceberg_shared_directory = 1"
                .formatted(inDatabase, database);
    }

    private static String kafkaTable(String name, String topic) {
        return "CREATE TABLE %s (k UInt32) ENGINE = Kafka('%s', '%s', '%s', 'CSV')".formatted(name, proxy.address(),
                topic,
                topic);
    }

    /** Lets the messages of {@link #send} flow into a table. */
    private void consume(String target) throws Exception {
        broker.createTopic(database + "-in", PARTITIONS);
        run(kafkaTable("queue", database + "-in"),
                "CREATE MATERIALIZED VIEW forward TO " + target + " AS SELECT k FROM queue");
    }

    /** Message k is the number k. */
    private void send(int count) {
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            for (int end = sentCount + count; sentCount < end; sentCount++) {
                var _ = producer.send(new ProducerRecord<>(database + "-in", sentCount % PARTITIONS, null,
                        Integer.toString(sentCount).getBytes(StandardCharsets.UTF_8)));
            }
        }
    }

    /** The transactional id of the outbox, which is also the group of its progress. */
    private String senderId() throws Exception {
        UUID table = UUID.fromString(ask("SELECT uuid FROM system.tables WHERE database = '$' AND name = 'out'"));
        return new Tables(cluster.znodes()).schema(TablePath.of(Outbox.idOf(table), "01")).orElseThrow().value().text();
    }

    private long awaitTopicEnd(long leastOffset) throws Exception {
        TopicPartition partition = new TopicPartition(database, 0);
        Deadline deadline = Deadline.after(Ticker.SYSTEM, Duration.ofSeconds(40));
        try (Admin admin = admin()) {
            while (true) {
                long end = admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                        .partitionResult(partition)
                        .get()
                        .offset();
                if (end >= leastOffset) {
                    return end;
                }
                assertThat(deadline.isPassed() || !deadline.sleep(Duration.ofMillis(20)))
                        .as("the topic ends at %d", end)
                        .isFalse();
            }
        }
    }

    private static Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", broker.bootstrap()));
    }

    private void arm(String failpoint, String action) {
        armed.add(failpoint);
        cluster.admin(NODE, "failpoint", "arm", failpoint + "=" + action).expect(0);
    }

    private void disarm(String failpoint) {
        armed.remove(failpoint);
        cluster.admin(NODE, "failpoint", "disarm", failpoint).expect(0);
    }

    private FutureTask<String> inBackground(String statement) {
        FutureTask<String> task = new FutureTask<>(() -> ask(statement));
        Thread.startVirtualThread(task);
        return task;
    }

    /** @param statement with {@code $} for the database, as in all the methods below */
    private String ask(String statement) throws Exception {
        return node.ask("database=" + database, statement.replace("$", database));
    }

    private void run(String... statements) throws Exception {
        for (String statement : statements) {
            assertThat(ask(statement)).as(statement).isEmpty();
        }
    }

    private void await(String query, String answer) throws Exception {
        node.await(query.replace("$", database), answer);
    }

    private void awaitTopic(String columns, String answer) throws Exception {
        await("SELECT " + columns + " FROM $.back SETTINGS stream_like_engine_allow_direct_select = 1", answer);
    }
}
