package io.millrace.server.it.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A view down a chain joins the table that began the chain, and must find each row of its own block there exactly once. A row that it
 * misses has no town in the result, and one that it finds twice is doubled. {@code view_chains.txt} has the cases that need only one node.
 */
final class ChainedViewsIT {
    private static final String KEYS = "kafka: {heartbeat_interval_ms: 100}\n";
    private static EmbeddedBroker broker;
    private static ShardedCluster pair;

    @TempDir
    private static Path dir;

    @BeforeAll
    static void start() throws Exception {
        broker = new EmbeddedBroker(Map.of());
        pair = ShardedCluster.of(Files.createDirectory(dir.resolve("pair")), KEYS, 2);
    }

    @AfterAll
    static void stop() {
        pair.close();
        broker.close();
    }

    private static TestNode first() {
        return pair.node("s1r1");
    }

    private static void run(TestNode node, String database, String... statements) throws Exception {
        node.run(Stream.of(statements).map(each -> each.replace("db.", database + ".")).toArray(String[]::new));
    }

    /** @param joined how the last view reads the parcels */
    private static void createChain(TestNode node, String database, String engine, String joined) throws Exception {
        run(node, database, "CREATE DATABASE " + database,
                "CREATE TABLE db.parcels (id UInt32, town String) ENGINE = " + engine
                        + " PARTITION BY id % 2 ORDER BY id",
                "CREATE TABLE db.everywhere AS db.parcels ENGINE = Distributed(default, " + database + ", parcels, id)",
                "CREATE TABLE db.heavy (id UInt32) ENGINE = MergeTree ORDER BY id",
                "CREATE TABLE db.pickups (id UInt32, town String) ENGINE = MergeTree ORDER BY id",
                "CREATE MATERIALIZED VIEW db.to_heavy TO db.heavy AS SELECT id FROM db.parcels",
                "CREATE MATERIALIZED VIEW db.to_pickups TO db.pickups AS SELECT h.id AS id, p.town AS town"
                        + " FROM db.heavy AS h LEFT JOIN (SELECT * FROM " + joined + ") AS p ON p.id = h.id");
    }

    private static void createQueue(TestNode node, String database) throws Exception {
        broker.createTopic(database, 1);
        run(node, database,
                "CREATE TABLE db.queue (id UInt32, town String) ENGINE = Kafka('%s', '%s', '%s', 'CSV')"
                        .formatted(broker.bootstrap(), database, database),
                "CREATE MATERIALIZED VIEW db.feed TO db.parcels AS SELECT * FROM db.queue");
    }

    private static void produce(String topic, String message) throws Exception {
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            producer.send(new ProducerRecord<>(topic, message.getBytes(StandardCharsets.UTF_8))).get();
        }
    }

    private static String pickups(String database) {
        return "SELECT arrayStringConcat(arraySort(groupArray(concat(toString(id), town))), ' ') FROM cluster(default, "
                + database + ".pickups)";
    }

    @Test
    void aViewSeesTheRowsOfARepeatedInsertOnceInItsSource() throws Exception {
        createChain(first(), "again", "ReplicatedMergeTree", "db.parcels");
        String insert = "INSERT INTO db.parcels VALUES (1, 'a'), (2, 'b')";
        run(first(), "again", insert);

        run(pair.node("s1r2"), "again", insert);

        // The targets do not deduplicate, so they show what the view has made of the repeat.
        first().await(pickups("again"), "1a 1a 2b 2b");
    }

    @Test
    void aRepeatedInsertIsSeenInThePartitionThatWasDropped() throws Exception {
        createChain(first(), "dropped", "ReplicatedMergeTree", "db.parcels");
        String insert = "INSERT INTO db.parcels VALUES (1, 'a'), (2, 'b')";

        run(first(), "dropped", insert, "ALTER TABLE db.parcels DROP PARTITION 1", "TRUNCATE db.pickups", insert);

        assertThat(first().ask(pickups("dropped"))).isEqualTo("1a 2b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"parcels", "everywhere"})
    void aTokenThatDropsOtherRowsGivesANotice(String table) throws Exception {
        createChain(first(), "token_" + table, "MergeTree", "db.parcels");
        String insert = "INSERT INTO token_" + table + "." + table
                + " SETTINGS insert_deduplication_token = 't' VALUES ";
        first().run(insert + "(1, 'a')");

        assertThat(first().send("", insert + "(1, 'a')").headers().allValues("X-Millrace-Notice")).isEmpty();
        for (String parameters : List.of("", "async_insert=1")) {
            assertThat(first().send(parameters, insert + "(2, 'b')").headers().allValues("X-Millrace-Notice"))
                    .singleElement()
                    .asString()
                    .contains("was dropped, although it has other rows");
        }
        assertThat(first().ask(pickups("token_" + table))).isEqualTo("1a");
    }

    @Test
    void aViewWhoseSourceHasBecomeAViewIsReported() throws Exception {
        createChain(first(), "starved", "MergeTree", "db.parcels");

        run(first(), "starved", "CREATE OR REPLACE VIEW db.heavy AS SELECT id FROM db.parcels");

        assertThat(first().ask("SELECT message FROM system.warnings"))
                .contains("Materialized view starved.to_pickups gets no rows");
    }

    @Test
    void aTableOnAnotherBranchDoesNotShowTheBlock() throws Exception {
        createChain(first(), "branch", "MergeTree", "db.parcels");

        run(first(), "branch", "CREATE TABLE db.counts (n UInt64) ORDER BY n",
                "CREATE MATERIALIZED VIEW db.z TO db.counts AS SELECT (SELECT count() FROM db.heavy) AS n FROM db.parcels",
                "INSERT INTO db.parcels VALUES (1, 'a')", "INSERT INTO db.parcels VALUES (2, 'b')");

        assertThat(first().ask("SELECT n FROM branch.counts ORDER BY n")).isEqualTo("0\n1");
    }

    @Test
    void aViewThatWouldMissItsRowsInAKeyedTableFails() throws Exception {
        run(first(), "keyed", "CREATE DATABASE keyed",
                "CREATE TABLE db.a (k UInt8, v UInt8) ENGINE = EmbeddedRocksDB PRIMARY KEY k",
                "CREATE TABLE db.b (k UInt8) ENGINE = Null",
                "CREATE MATERIALIZED VIEW db.to_b TO db.b AS SELECT k FROM db.a",
                "CREATE MATERIALIZED VIEW db.c ORDER BY k AS SELECT k, v FROM db.b JOIN db.a USING k");

        assertThat(first().ask("INSERT INTO keyed.a VALUES (1, 2)")).startsWith("Code: 48.").contains("keyed.a");
    }

    @Test
    void populateReadsTheSourceAsItIsStored() throws Exception {
        createChain(first(), "filled", "MergeTree", "db.parcels");

        run(first(), "filled", "DROP VIEW db.to_heavy", "INSERT INTO db.parcels VALUES (1, 'a'), (2, 'b')",
                "CREATE MATERIALIZED VIEW db.to_heavy TO db.heavy POPULATE AS SELECT id FROM db.parcels");

        first().await(pickups("filled"), "1a 2b");
    }

    @Test
    void populateShowsItsBatchInTheTableThatItFills() throws Exception {
        createChain(first(), "batch", "MergeTree", "db.parcels");

        run(first(), "batch", "CREATE TABLE db.raw ORDER BY id AS SELECT 1 AS id, 'a' AS town",
                "CREATE MATERIALIZED VIEW db.feed TO db.parcels POPULATE AS SELECT * FROM db.raw");

        first().await(pickups("batch"), "1a");
    }

    @ParameterizedTest
    @CsvSource({"plain, MergeTree, db.parcels", "replacing, ReplacingMergeTree, db.parcels FINAL"})
    void reprocessShowsTheNewRowsInPlaceOfTheOld(String database, String engine, String joined) throws Exception {
        createChain(first(), database, engine, joined);
        run(first(), database, "CREATE TABLE db.raw (id UInt32, town String) ORDER BY id",
                "CREATE MATERIALIZED VIEW db.feed TO db.parcels AS SELECT * FROM db.raw",
                "INSERT INTO db.raw VALUES (1, 'a'), (2, 'b')",
                "ALTER TABLE db.feed MODIFY QUERY SELECT id, upper(town) AS town FROM db.raw");

        run(first(), database, "REPROCESS VIEW db.feed PARTITION 1 CASCADE");

        first().await(pickups(database), "1A 2b");
    }

    @Test
    void aPartThatNoReplicaHasIsMadeAgainFromKafka(@TempDir Path own) throws Exception {
        try (ShardedCluster cluster = ShardedCluster.of(own, KEYS, 2)) {
            createChain(cluster.node("s1r1"), "lost", "MergeTree", "db.parcels");
            createQueue(cluster.node("s1r1"), "lost");
            produce("lost", "1,a");
            cluster.node("s1r2").await(pickups("lost"), "1a");
            assertThat(cluster.admin("s1r2", "drain").status()).isZero();
            cluster.stop("s1r2");
            cluster.node("s1r1").run("SYSTEM STOP MERGES");
            produce("lost", "2,b\n3,c");
            cluster.node("s1r1").await(pickups("lost"), "1a 2b 3c");
            cluster.stop("s1r1");

            TestNode left = cluster.start("s1r2");
            left.run("SYSTEM DROP REPLICA 's1r1'");

            left.await(pickups("lost"), "1a 2b 3c");
        }
    }

    @Test
    void onSeveralShardsTheViewFindsItsBlockOnce(@TempDir Path own) throws Exception {
        try (ShardedCluster shards = ShardedCluster.of(own, KEYS, 1, 1)) {
            TestNode node = shards.node("s1r1");
            List<String> ways = List.of("db.parcels", "db.everywhere", "cluster(default, db.parcels)",
                    "db.everywhere FINAL");
            for (int i = 0; i < ways.size(); i++) {
                createChain(node, "way" + i, "ReplicatedReplacingMergeTree", ways.get(i));
                String insert = "INSERT INTO db.everywhere VALUES (1, 'a'), (2, 'b'), (3, 'c'), (4, 'd')";
                run(node, "way" + i, insert);
                assertThat(node.ask(pickups("way" + i))).as(ways.get(i)).isEqualTo("1a 2b 3c 4d");
                if (i > 0) { // otherwise the view reads only the writer's shard
                    run(shards.node("s2r1"), "way" + i, insert);
                    assertThat(node.ask(pickups("way" + i))).as(ways.get(i)).isEqualTo("1a 1a 2b 2b 3c 3c 4d 4d");
                }
            }

            run(node, "way3", "CREATE TABLE db.counts (n UInt64) ORDER BY n",
                    "CREATE MATERIALIZED VIEW db.counting TO db.counts AS"
                            + " SELECT (SELECT count() FROM db.everywhere FINAL) AS n FROM db.heavy",
                    "INSERT INTO db.everywhere SELECT number, 'new' FROM numbers(3, 10)");
            assertThat(node.ask("SELECT min(n), max(n) FROM cluster(default, way3.counts)")).isEqualTo("12\t12");
            assertThat(node
                    .ask("SELECT groupArray(town) FROM cluster(default, way3.pickups) WHERE id = 3 AND town != 'c'"))
                    .isEqualTo("['new']");
        }
    }
}
