package io.millrace.server.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.ddl.DdlFailpoints;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.table.outbox.topic.OutboxFailpoints;
import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.storage.replica.ReplicaContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node with unsent messages in an outbox comes back, and has missed a statement about their Kafka table. */
final class ReturningSenderIT {
    private static final String SENDS_NOTHING = OutboxFailpoints.BEFORE_FENCE + "=error@every";
    private static final String APPLIES_NO_DDL = DdlFailpoints.BEFORE_STORE + "=pause:120000";

    private static EmbeddedBroker broker;
    @TempDir
    private Path dir;
    private ShardedCluster cluster;

    @BeforeAll
    static void startBroker() throws Exception {
        broker = new EmbeddedBroker(Map.of());
    }

    @AfterAll
    static void stopBroker() {
        broker.close();
    }

    @BeforeEach
    void startZooKeeper() throws IOException {
        cluster = new ShardedCluster(dir, "");
    }

    @AfterEach
    void stopZooKeeper() {
        cluster.close();
    }

    @Test
    void messagesFromAfterAnAlterDoNotGoToTheFormerTopic() throws Exception {
        try (TestNode a = start("a", "01", SENDS_NOTHING)) {
            createTopic(a, "former");
            createTopic(a, "latter");
            try (TestNode b = start("b", "01", "")) {
                createPipeline(b, "former");
            }
            a.run("ALTER TABLE sink MODIFY SETTING kafka_topic_list = 'latter'");
            commitOneMessage(a);
            try (TestNode b = start("b", "01", APPLIES_NO_DDL)) {
                a.await("SELECT is_sender FROM system.kafka_outboxes", "0"); // it has offered the lease to others
                String flush = a.ask("max_execution_time=4", "SYSTEM FLUSH OUTBOX sink");
                assertThat(a.ask(messagesOf("former"))).isEqualTo("[]");
                assertThat(flush).startsWith("Code: 159.");
                awaitReason(b, "has not caught up");
                cluster.admin("b", "failpoint", "disarm", DdlFailpoints.BEFORE_STORE).expect(0);
                a.await(messagesOf("latter"), "[7]");
            }
        }
    }

    @Test
    void aShardSendsItsMessagesBeforeTheDropThatItMissed() throws Exception {
        try (TestNode a = start("a", "01", "")) {
            createTopic(a, "last");
            try (TestNode b = start("b", "02", SENDS_NOTHING)) {
                createPipeline(b, "last");
                commitOneMessage(b);
            }
            a.run("DROP VIEW forward");
            assertThat(a.ask("DROP TABLE sink SYNC")).contains("Code: 305", "No node of shard 02 runs");
            // Release 0.4 logs the statement without that check.
            ReplicaContext node = a.inside().storage().context();
            var _ = new DdlLog(node.znodes(), node.fence()).append(
                    LoggedStatement.of("token", "a", "DROP TABLE default.sink SYNC", Map.of()),
                    Deadline.after(Ticker.SYSTEM, Duration.ofSeconds(40)));
            try (TestNode b = start("b", "02", "")) {
                b.await("EXISTS TABLE sink", "0");
                a.await(messagesOf("last"), "[7]");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"kept, DROP TABLE sink", "deleted, CREATE OR REPLACE TABLE sink (k UInt8) ENGINE = Null"})
    void aMessageThatCameAfterTheFirstCheckOfADropRefusesIt(String topic, String statement) throws Exception {
        try (TestNode a = start("a", "01", "")) {
            createTopic(a, topic);
            FutureTask<String> drop = new FutureTask<>(() -> a.ask(statement));
            try (TestNode b = start("b", "02", SENDS_NOTHING)) {
                createPipeline(b, topic);
                cluster.admin("a", "failpoint", "arm", DdlFailpoints.BEFORE_APPEND + "=pause:120000").expect(0);
                Thread.startVirtualThread(drop);
                cluster.awaitPaused("a", DdlFailpoints.BEFORE_APPEND);
                commitOneMessage(b);
            }
            cluster.admin("a", "failpoint", "disarm", DdlFailpoints.BEFORE_APPEND).expect(0);
            assertThat(drop.get()).contains("Code: 305", "No node of shard 02 runs");
            try (TestNode b = start("b", "02", "")) {
                a.await(messagesOf(topic), "[7]");
                b.run(statement);
            }
        }
    }

    /** Does not wait until the node takes statements. */
    private TestNode start(String name, String shard, String rule) throws IOException {
        return TestNode.member(dir.resolve(name), name, cluster.zooKeeper(),
                "macros: {shard: '%s'}\ntest: {failpoints: true, arm: [%s]}\n".formatted(shard, rule));
    }

    /** With a table of the same name, for {@link #messagesOf}. */
    private static void createTopic(TestNode node, String topic) throws Exception {
        broker.createTopic(topic, 1);
        node.run(kafkaTable(topic, topic));
    }

    private static void createPipeline(TestNode node, String topic) throws Exception {
        node.run("CREATE TABLE source (k UInt8) ENGINE = Null", kafkaTable("sink", topic),
                "CREATE MATERIALIZED VIEW forward TO sink AS SELECT k FROM source");
    }

    private static String kafkaTable(String name, String topic) {
        return """
                CREATE TABLE %s (k UInt8) ENGINE = Kafka
                SETTINGS kafka_broker_list = '%s', kafka_topic_list = '%s', kafka_group_name = 'g', kafka_format = 'CSV'
                """.formatted(name, broker.bootstrap(), topic);
    }

    /** Kills the INSERT, which would wait until the message is sent. */
    private static void commitOneMessage(TestNode node) throws Exception {
        FutureTask<String> insert = new FutureTask<>(() -> node.ask("query_id=one", "INSERT INTO source VALUES (7)"));
        Thread.startVirtualThread(insert);
        node.await("SELECT unsent_messages FROM system.kafka_outboxes", "1");
        assertThat(node.ask("KILL QUERY WHERE query_id = 'one'")).contains("INSERT");
        assertThat(insert.get()).startsWith("Code: 319.");
    }

    /** The node answers no statements yet. */
    private static void awaitReason(TestNode node, String text) {
        TableEntry sink = node.inside().catalog().get().require(QualifiedName.of("default", "sink"));
        Deadline deadline = Deadline.after(Ticker.SYSTEM, Duration.ofSeconds(40));
        String reason;
        do {
            reason = node.inside().facts().outbox(sink).orElseThrow().reason();
        } while (!reason.contains(text) && !deadline.isPassed() && deadline.sleep(Duration.ofMillis(20)));
        assertThat(reason).contains(text);
    }

    private static String messagesOf(String topic) {
        return "SELECT groupArray(k) FROM " + topic + " SETTINGS stream_like_engine_allow_direct_select = 1";
    }
}
