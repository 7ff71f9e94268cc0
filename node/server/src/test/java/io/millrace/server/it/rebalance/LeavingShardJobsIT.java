package io.millrace.server.it.rebalance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.shard.ShardState;
import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job writes to a shard that is being removed, or a dropped table has rows there. The removal ends, and the shard that stays has each row once. */
final class LeavingShardJobsIT {
    private static final String BATCH = "job.3.before";

    private ShardedCluster cluster;
    private TestNode staying;
    private TestNode leaving;
    private int jobCount;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        cluster = ShardedCluster.of(dir, """
                kafka: {heartbeat_interval_ms: 100}
                user_files_path: %s
                test: {failpoints: true}
                """.formatted(Files.createDirectory(dir.resolve("files"))), 1, 1);
        staying = cluster.node("s1r1");
        leaving = cluster.node("s2r1");
        cluster.admin("s2r1", "failpoint", "arm", BATCH + "=pause:120000@every").expect(0);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void jobsThatReadTables(boolean isLeavingFirst) throws Exception {
        for (String table : List.of("rebuilt", "source", "other_source", "reprocessed")) {
            staying.run("CREATE TABLE " + table + " (n UInt32) ORDER BY tuple()");
        }
        for (String table : List.of("rebuilt", "source", "other_source")) {
            staying.run("INSERT INTO " + table + " SELECT number FROM numbers(10)");
            leaving.run("INSERT INTO " + table + " SELECT number FROM numbers(10, 10)");
        }
        staying.run("CREATE MATERIALIZED VIEW v TO reprocessed AS SELECT n FROM other_source");
        if (isLeavingFirst) {
            leaving.inside().storage().topologies().setState("02", ShardState.LEAVING); // as a stopped rebalance leaves it
        }

        startJob("REBUILD TABLE rebuilt ORDER BY n SETTINGS keep_former_table_seconds = 0");
        startJob("CREATE MATERIALIZED VIEW populated ORDER BY n POPULATE AS SELECT n FROM source");
        startJob("REPROCESS VIEW v PARTITION ALL");

        removeShardAndCompare("rebuilt", "populated", "reprocessed");
    }

    @Test
    void aJobThatReadsATableOfAllShards() throws Exception {
        staying.run("CREATE TABLE source (n UInt32) ENGINE = ReplicatedMergeTree('/t/source', '{replica}') ORDER BY n",
                "INSERT INTO source SELECT number FROM numbers(20)");
        staying.inside().storage().context().ephemerals().resign(true);

        startJob("CREATE MATERIALIZED VIEW populated ORDER BY n POPULATE AS SELECT n FROM source");

        removeShardAndCompare("populated");
    }

    @Test
    void aJobThatReadsATopic() throws Exception {
        try (EmbeddedBroker broker = new EmbeddedBroker(Map.of());
                KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            createQueue(broker, producer);
            staying.run("CREATE MATERIALIZED VIEW live ORDER BY n AS SELECT n FROM queue");
            staying.await("SELECT count() FROM cluster(default, default.live)", "20");

            startJob("CREATE MATERIALIZED VIEW populated ORDER BY n POPULATE AS SELECT n FROM queue");

            removeShardAndCompare("live", "populated");
            staying.run("DROP TABLE queue SYNC");
        }
    }

    /** The nodes of a removed shard go on consuming until they are stopped, if the views write to Distributed tables. */
    @Test
    void jobsReadTheTopicPartitionsThatARemovedShardConsumes() throws Exception {
        try (EmbeddedBroker broker = new EmbeddedBroker(Map.of());
                KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            createQueue(broker, producer);
            for (String table : List.of("live", "populated")) {
                staying.run("CREATE TABLE " + table + " (n UInt32) ORDER BY n", "CREATE TABLE " + table + "_all AS "
                        + table + " ENGINE = Distributed(default, default, " + table + ", n)");
            }
            staying.run("CREATE MATERIALIZED VIEW v TO live_all AS SELECT n FROM queue");
            staying.await("SELECT count() FROM live_all", "20");
            staying.run("SYSTEM START SHARD REBALANCE REMOVE SHARD '02'");
            staying.await("SELECT state, length(removed_shards) FROM system.rebalance", "DONE\t1");
            leaving.await("SELECT sum(length(assignments.topic)) FROM system.kafka_consumers", "2");

            assertThat(staying.ask("wait_for_job=0", "REPROCESS VIEW v PARTITION ALL")).isEmpty();
            staying.await("SELECT DISTINCT status FROM system.jobs", "done");
            assertThat(staying.ask("wait_for_job=0",
                    "CREATE MATERIALIZED VIEW w TO populated_all POPULATE AS SELECT n FROM queue")).isEmpty();
            staying.await("SELECT countIf(status = 'done') FROM system.jobs", "2");

            for (String table : List.of("live", "populated")) {
                staying.await("SELECT count(), uniqExact(n), sum(n) FROM " + table, "20\t20\t190");
            }
            staying.run("DROP TABLE queue SYNC");
        }
    }

    /** Its topic has 20 numbers in four partitions. */
    private void createQueue(EmbeddedBroker broker, KafkaProducer<String, byte[]> producer) throws Exception {
        broker.createTopic("numbers", 4);
        for (int n = 0; n < 20; n++) {
            producer.send(new ProducerRecord<>("numbers", n % 4, "", String.valueOf(n).getBytes(UTF_8))).get();
        }
        staying.run("CREATE TABLE queue (n UInt32) ENGINE = Kafka('" + broker.bootstrap()
                + "', 'numbers', 'group', 'CSV') SETTINGS kafka_flush_interval_ms = 100");
    }

    @Test
    void aDroppedTableHoldsTheRemovalUpAndComesBackWhole() throws Exception {
        staying.run("CREATE TABLE kept (n UInt32) ORDER BY n", "INSERT INTO kept SELECT number FROM numbers(10)");
        leaving.run("INSERT INTO kept SELECT number FROM numbers(10, 10)", "DROP TABLE kept",
                "SYSTEM START SHARD REBALANCE REMOVE SHARD '02'");
        staying.await("SELECT waiting_for LIKE '%dropped default.kept%' FROM system.rebalance", "1");

        staying.run("UNDROP TABLE kept");
        staying.await("SELECT state, length(removed_shards) FROM system.rebalance", "DONE\t1");
        staying.await("SELECT count(), sum(n) FROM kept", "20\t190");
    }

    /** The dropped table holds the removal up between the last count of the shard's rows and the write that takes it out. */
    @Test
    void aShardThatWasFoundEmptyTakesNoRowsForALake() throws Exception {
        staying.run("CREATE TABLE kept (n UInt32) ORDER BY n", "CREATE TABLE feed (n Int64) ENGINE = Null",
                "CREATE TABLE lake (n Int64) ENGINE = IcebergLocal('lake')"
                        + " SETTINGS iceberg_shared_directory = 1, iceberg_commit_interval_ms = 100",
                "CREATE MATERIALIZED VIEW fed TO lake AS SELECT n FROM feed");
        leaving.run("INSERT INTO kept VALUES (1)", "DROP TABLE kept");
        leaving.inside().storage().topologies().setState("02", ShardState.LEAVING);
        leaving.run("INSERT INTO feed VALUES (1)", "SYSTEM START SHARD REBALANCE REMOVE SHARD '02'");
        staying.await("SELECT waiting_for LIKE '%dropped default.kept%' FROM system.rebalance", "1");

        assertThat(leaving.ask("INSERT INTO feed VALUES (2)")).contains("Code: 242", "no rows for a topic or a lake");
        assertThat(leaving.ask("INSERT INTO lake VALUES (2)")).contains("Code: 242", "no rows for a topic or a lake");
        leaving = cluster.restart("s2r1");
        assertThat(leaving.ask("INSERT INTO feed VALUES (3)")).contains("Code: 242", "no rows for a topic or a lake");

        leaving.run("SYSTEM STOP SHARD REBALANCE", "SYSTEM START SHARD REBALANCE KEEP SHARD '02'",
                "INSERT INTO feed VALUES (4)");
        staying.await("SELECT arraySort(groupArray(n)) FROM file('lake/data/**/*.parquet')", "[1,4]");
    }

    private void startJob(String statement) throws Exception {
        assertThat(leaving.ask("wait_for_job=0", statement)).isEmpty();
        cluster.awaitPaused("s2r1", BATCH, ++jobCount);
    }

    private void removeShardAndCompare(String... tables) throws Exception {
        leaving.run("SYSTEM START SHARD REBALANCE REMOVE SHARD '02'");
        staying.await("SELECT waiting_for LIKE '%system.jobs' FROM system.rebalance", "1");
        cluster.admin("s2r1", "failpoint", "disarm", BATCH).expect(0);

        staying.await("SELECT DISTINCT status FROM system.jobs", "done");
        staying.await("SELECT state, length(removed_shards) FROM system.rebalance", "DONE\t1");
        for (String table : tables) {
            staying.await("SELECT count(), uniqExact(n), sum(n) FROM " + table, "20\t20\t190");
        }
    }
}
