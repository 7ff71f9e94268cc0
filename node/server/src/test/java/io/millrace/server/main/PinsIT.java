package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.EmbeddedBroker;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Consumers on two shards with a real broker. */
final class PinsIT {
    private static final String READ = "SELECT arraySort(arrayFilter((p, s) -> s = 'RUNNING', assignments.partition_id, assignments.state))"
            + " FROM system.kafka_consumers WHERE table = ";

    @TempDir
    private static Path dir;
    private static EmbeddedBroker broker;
    private static ShardedCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        broker = new EmbeddedBroker(Map.of("group.min.session.timeout.ms", "100"));
        cluster = ShardedCluster.of(dir, "kafka: {session_timeout_ms: 1500, heartbeat_interval_ms: 100}\n", 1, 1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
        broker.close();
    }

    private static String kafka(String name) {
        return "CREATE TABLE %s (k UInt32, v UInt32, del UInt8) ENGINE = Kafka('%s', '%s', '%s', 'CSV') SETTINGS kafka_flush_interval_ms = 50"
                .formatted(name, broker.bootstrap(), name, name);
    }

    /** Key k goes to topic partition k mod 4. */
    private static void send(String topic, int version, int fromKey, int deletedBelow) {
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            for (int k = fromKey; k < 100; k++) {
                var _ = producer.send(new ProducerRecord<>(topic, k % 4, null,
                        (k + "," + version + "," + (k < deletedBelow ? 1 : 0)).getBytes(StandardCharsets.UTF_8)));
            }
        }
    }

    @Test
    void keysStayInTheirShardWhileTheOtherIsAwayAndSpreadWhenTheTableIsNoLongerPinned() throws Exception {
        TestNode a = cluster.node("s1r1");
        broker.createTopic("keyed", 4);
        send("keyed", 1, 0, 0);
        a.run(kafka("keyed"),
                "CREATE TABLE r (k UInt32, v UInt32, del UInt8) ENGINE = ReplacingMergeTree(v, del) ORDER BY k",
                "CREATE TABLE plain AS r ENGINE = MergeTree ORDER BY k",
                "CREATE MATERIALIZED VIEW feed TO r AS SELECT * FROM keyed");
        a.await("SELECT count() FROM r", "50");
        cluster.node("s2r1").await("SELECT count() FROM r", "50");

        cluster.stop("s2r1");
        send("keyed", 2, 0, 20);
        a.await("SELECT countEqual(assignments.state, 'WAITING_FOR_SHARD'), state_reason LIKE '%stays with shard 02%'"
                + " FROM system.kafka_consumers WHERE table = 'keyed'", "2\t1");
        assertThat(cluster.admin("s1r1", "consumers").text()).contains("WAITING_FOR_SHARD", "stays with shard 02");
        cluster.start("s2r1");
        send("keyed", 3, 20, 0);
        for (TestNode node : cluster.nodes()) {
            node.await("SELECT count(), min(v) FROM r FINAL", "40\t3");
        }
        assertThat(a.ask(
                "SELECT shard, count() FROM system.kafka_ledger WHERE table = 'keyed' GROUP BY shard ORDER BY shard"))
                .isEqualTo("01\t2\n02\t2");

        cluster.stop("s2r1");
        a.run("CREATE OR REPLACE MATERIALIZED VIEW feed TO plain AS SELECT * FROM keyed");
        a.await(READ + "'keyed'", "[0,1,2,3]");
        cluster.start("s2r1")
                .await(READ.replace("SELECT ", "SELECT length(").replace(" FROM", ") FROM") + "'keyed'", "2");
        a.run("DROP TABLE feed");
    }

    @Test
    void numbersOfShardsChooseTheTopicPartitions() throws Exception {
        TestNode a = cluster.node("s1r1");
        broker.createTopic("numbered", 4);
        assertThat(a.ask(kafka("numbered") + ", kafka_partition_shard_num = '3', kafka_shard_count = 2"))
                .contains("Code: 36", "'3'");
        a.run(kafka("numbered") + ", kafka_partition_shard_num = '{shard}', kafka_shard_count = 3",
                "CREATE MATERIALIZED VIEW kept ENGINE = MergeTree ORDER BY k AS SELECT * FROM numbered");

        a.await(READ + "'numbered'", "[0,3]");
        cluster.node("s2r1").await(READ + "'numbered'", "[1]");
        a.run("DROP TABLE kept");
    }
}
