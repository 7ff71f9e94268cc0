package io.millrace.server.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Early flushes and {@code wait_for_kafka} with a real broker, on two shards of which one has two replicas. */
final class FreshRowsIT {
    private static final String WAIT = " SETTINGS wait_for_kafka = 1";
    private static final String SELDOM = "kafka_flush_interval_ms = 3600000";

    @TempDir
    private static Path dir;
    private static EmbeddedBroker broker;
    private static KafkaProducer<String, byte[]> producer;
    private static ShardedCluster cluster;
    private static TestNode first;

    @BeforeAll
    static void start() throws Exception {
        broker = new EmbeddedBroker(Map.of());
        producer = broker.producer(Map.of("linger.ms", "0"));
        cluster = ShardedCluster.of(dir, "", 2, 1);
        first = cluster.node("s1r1");
    }

    @AfterAll
    static void stop() {
        cluster.close();
        producer.close();
        broker.close();
    }

    /** A database and a topic of this name, with the tables {@code queue}, {@code rows} and {@code all_rows}. */
    private static void createPipeline(String name, String settings, String... more) throws Exception {
        broker.createTopic(name, 3);
        first.run("CREATE DATABASE " + name);
        for (String statement : Stream.of(Stream.of(
                "CREATE TABLE @.queue (n UInt32) ENGINE = Kafka('" + broker.bootstrap()
                        + "', '@', '@', 'JSONEachRow') SETTINGS kafka_auto_offset_reset = 'earliest', " + settings,
                "CREATE TABLE @.rows (n UInt32) ENGINE = ReplicatedMergeTree ORDER BY n",
                "CREATE TABLE @.all_rows AS @.rows ENGINE = Distributed(default, @, rows)"), Stream.of(more),
                Stream.of("CREATE MATERIALIZED VIEW @.view TO @.rows AS SELECT n FROM @.queue"))
                .flatMap(each -> each)
                .toList()) {
            first.run(statement.replace("@", name));
        }
        for (TestNode node : cluster.nodes()) {
            node.await("EXISTS TABLE " + name + ".view", "1");
        }
    }

    private static void send(String topic, int partition, String message) throws Exception {
        producer.send(new ProducerRecord<>(topic, partition, null, message.getBytes(StandardCharsets.UTF_8))).get();
    }

    private static void send(String topic, int n) throws Exception {
        send(topic, n % 3, "{\"n\":" + n + "}");
    }

    @Test
    void everyNodeReadsAMessageBackAtOnceThroughChainsOfViewsAndAcrossShards() throws Exception {
        createPipeline("chain", SELDOM, "CREATE TABLE chain.passed (n UInt32) ENGINE = Null",
                "CREATE TABLE chain.total (n UInt64) ENGINE = ReplicatedSummingMergeTree ORDER BY ()",
                "CREATE TABLE chain.all_total AS chain.total ENGINE = Distributed(default, chain, total)",
                "CREATE MATERIALIZED VIEW chain.pass TO chain.passed AS SELECT n FROM chain.rows",
                "CREATE MATERIALIZED VIEW chain.count TO chain.total AS SELECT count() AS n FROM chain.passed",
                "CREATE VIEW chain.shown AS SELECT sum(n) FROM chain.all_total");
        List<String> queries = List.of("SELECT count() FROM chain.all_rows" + WAIT, "SELECT * FROM chain.shown" + WAIT,
                "SELECT count() FROM cluster(default, chain.rows)" + WAIT,
                "SELECT count() FROM merge(chain, '^all_rows$')" + WAIT,
                "SELECT * FROM (SELECT count() FROM chain.all_rows" + WAIT + ")");
        assertThat(first.ask(queries.getFirst())).isEqualTo("0");
        for (int n = 1; n <= 45; n++) {
            send("chain", n);
            String query = queries.get(n % queries.size());
            assertThat(cluster.nodes().get(n / 5 % 3).ask(query)).as(query).isEqualTo(Integer.toString(n));
        }
        for (int n = 46; n <= 54; n++) {
            send("chain", n);
            String ofShard = "SELECT count() FROM chain.view" + WAIT;
            assertThat(Integer.parseInt(cluster.node(n % 2 == 0 ? "s1r1" : "s1r2").ask(ofShard))
                    + Integer.parseInt(cluster.node("s2r1").ask(ofShard))).isEqualTo(n);
        }
        send("chain", 55);
        assertThat(first.ask("SELECT count() FROM chain.all_rows")).as("without the setting").isEqualTo("54");
    }

    @Test
    void itAlsoWaitsBehindDefinersLookupsAndTheViewsOfShards() throws Exception {
        createPipeline("far", SELDOM, "CREATE VIEW far.part AS SELECT n FROM far.rows",
                "CREATE TABLE far.all_parts AS far.rows ENGINE = Distributed(default, far, part)",
                "CREATE VIEW far.lent SQL SECURITY DEFINER AS SELECT count() FROM far.all_rows",
                "CREATE TABLE far.seen (n UInt32) ENGINE = Set",
                "CREATE TABLE far.twice (n UInt32, m UInt64) ENGINE = Join(ANY, LEFT, n)",
                "CREATE MATERIALIZED VIEW far.see TO far.seen AS SELECT n FROM far.rows",
                "CREATE MATERIALIZED VIEW far.double TO far.twice AS SELECT n, n * 2 AS m FROM far.rows");
        send("far", 1);
        assertThat(first.ask("SELECT count() FROM far.all_parts" + WAIT)).isEqualTo("1");
        send("far", 2);
        assertThat(first.ask("SELECT * FROM far.lent" + WAIT)).isEqualTo("2");
        send("far", 3);
        assertThat(askAll("SELECT toUInt32(3) IN far.seen" + WAIT)).contains("1");
        send("far", 4);
        assertThat(askAll("SELECT joinGet('far.twice', 'm', toUInt32(4))" + WAIT)).contains("8");
    }

    @Test
    void itAlsoWaitsForTheColumnsThatTheMessagesBring() throws Exception {
        createPipeline("wider", SELDOM + ", kafka_new_fields = 'add'");
        first.run("ALTER TABLE wider.view MODIFY QUERY SELECT * FROM wider.queue");
        for (int n = 0; n < 3; n++) {
            send("wider", n, "{\"n\":" + n + ",\"field" + n + "\":7}");
            assertThat(
                    cluster.nodes().get(n).ask("SELECT sum(field" + n + ") FROM cluster(default, wider.rows)" + WAIT))
                    .isEqualTo("7");
        }
        send("wider", 0, "{\"n\":3,\"last\":7}");
        assertThat(first.ask("SELECT * FROM wider.rows LIMIT 0" + WAIT + " FORMAT TSVWithNames"))
                .isEqualTo("n\tfield0\tfield1\tfield2\tlast");
    }

    @Test
    void aParameterOfTheQueryCannotStandForTheRangesOfAnIncrementalView() throws Exception {
        createPipeline("ranged", SELDOM);
        first.run("INSERT INTO ranged.rows VALUES (1)");
        assertThat(first.ask("param_log+ranges=1", "SELECT sum(n) FROM ranged.all_rows")).isEqualTo("1");
    }

    private static List<String> askAll(String query) throws Exception {
        List<String> answers = new ArrayList<>();
        for (TestNode node : cluster.nodes()) {
            answers.add(node.ask(query));
        }
        return answers;
    }

    @Test
    void topicsThatDifferByShardAreRefusedAndOnlyWhoMaySeeTheKafkaTableLearnsItsName() throws Exception {
        createPipeline("own", SELDOM, "CREATE TABLE own.other (n UInt32) ENGINE = Kafka('" + broker.bootstrap()
                + "', 'own-{shard}', 'own-other', 'JSONEachRow')",
                "CREATE MATERIALIZED VIEW own.second TO own.rows AS SELECT n FROM own.other", "CREATE USER reader",
                "GRANT SELECT ON own.rows TO reader");
        String count = "SELECT count() FROM own.rows" + WAIT;
        assertThat(first.ask(count)).contains("Code: 48", "own.other", "{shard}");
        assertThat(first.ask("user=reader", count)).contains("Code: 48", "may not see").doesNotContain("own.other");
        first.run("DROP TABLE own.second");
    }

    @Test
    void aPausedOrBlockedPipelineIsNamedAndAnOpenTransactionIsNotWaitedFor() throws Exception {
        createPipeline("held", SELDOM);
        String count = "SELECT count() FROM held.all_rows" + WAIT;
        send("held", 0);
        assertThat(first.ask(count)).isEqualTo("1");
        for (TestNode node : cluster.nodes()) {
            node.run("SYSTEM PAUSE held.queue");
        }
        assertThat(first.ask(count)).as("nothing waits").isEqualTo("1");
        send("held", 1);
        assertThat(first.ask(count)).contains("Code: 341", "Kafka table held.queue, which is paused on node s");
        assertThat(first.ask(count + ", wait_for_kafka_timeout_ms = 200")).contains("Code: 159", "held.queue");
        for (TestNode node : cluster.nodes()) {
            node.run("SYSTEM START held.queue");
        }
        assertThat(first.ask(count)).isEqualTo("2");

        try (KafkaProducer<String, byte[]> open = broker.producer(Map.of("transactional.id", "held"))) {
            open.initTransactions();
            open.beginTransaction();
            open.send(new ProducerRecord<>("held", 0, null, "{}".getBytes(StandardCharsets.UTF_8))).get();
            assertThat(first.ask(count)).isEqualTo("2");
            open.commitTransaction();
        }
        first.await(count, "3");

        send("held", 2, "{secret");
        assertThat(first.ask(count)).contains("Code: 341", "held.queue", "broken message at offset 0 of partition 2")
                .doesNotContain("secret");
        first.run("DETACH TABLE held.view");
        assertThat(first.ask(count)).contains("Code: 341", "held.queue", "no attached materialized view");
    }

    @Test
    void aTableWithoutAnIntervalMakesABlockOfEachLoneMessageUntilItsMergesFallBehind() throws Exception {
        createPipeline("early", "kafka_poll_timeout_ms = 100",
                "ALTER TABLE early.rows MODIFY SETTING parts_to_delay_insert = 16");
        for (TestNode node : cluster.nodes()) {
            node.run("SYSTEM STOP MERGES early.rows");
        }
        String state = "SELECT severity, error LIKE 'flushes only every % s, because the merges of early.rows are behind'"
                + " FROM system.kafka_pipelines WHERE database = 'early'";
        for (int n = 1; n <= 5; n++) {
            send("early", 3 * n);
            first.await("SELECT count() FROM early.all_rows", Integer.toString(n));
        }
        first.await(state, "notice\t1");
    }
}
