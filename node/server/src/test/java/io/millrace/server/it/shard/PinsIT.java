package io.millrace.server.it.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.admin.AdminCli;
import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.AdminRun;
import io.millrace.server.main.DoctorRun;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Consumers on two shards with a real broker, through restarts and drains. */
final class PinsIT {
    private static final String QUICK = "kafka: {session_timeout_ms: 1500, heartbeat_interval_ms: 100";
    private static final String READ = "SELECT arraySort(arrayFilter((p, s) -> s = 'RUNNING', assignments.partition_id, assignments.state))"
            + " FROM system.kafka_consumers WHERE table = ";

    @TempDir
    private static Path dir;
    private static EmbeddedBroker broker;
    private static ShardedCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        broker = new EmbeddedBroker(Map.of("group.min.session.timeout.ms", "100"));
        cluster = new ShardedCluster(dir, "");
        cluster.add("s1r1", "01", QUICK + "}\n");
        cluster.add("s2r1", "02", QUICK + ", group_member: kafka_consumer}\n"); // both kinds of members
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
        String pipeline = " FROM system.kafka_pipelines WHERE table = 'keyed'";
        a.await("SELECT state, consumed, lag_messages, arraySort(partitions.node), nodes_away" + pipeline,
                "running\t100\t0\t['s1r1','s1r1','s2r1','s2r1']\t[]");
        a.run("CREATE USER watcher", "GRANT SELECT ON system.kafka_pipelines TO watcher",
                "GRANT SHOW ON keyed TO watcher");
        assertThat(a.ask("user=watcher", "SELECT table, consumed FROM system.kafka_pipelines")).isEqualTo("keyed\t100");
        cluster.node("s2r1").run("SYSTEM PAUSE keyed");
        a.await("SELECT problem" + pipeline, "Reading is paused on node s2r1.");
        assertThat(DoctorRun.report(a, "default"))
                .contains("2 nodes in 2 shards", "keyed: Reading is paused", "status 1")
                .doesNotContain("SKIP");
        assertThat(DoctorRun.report(a, "unknown", "--database", "default", "--password", "wrong"))
                .containsPattern("ok +Node")
                .containsPattern("FAIL +Login +Code: 516");
        assertThat(DoctorRun.report(a, "watcher")).contains("GRANT SELECT ON system.disks TO watcher");
        assertThat(a.ask(a.ask("SELECT action_statement" + pipeline))).contains("s1r1", "s2r1");
        a.await("SELECT state" + pipeline, "running");

        cluster.stop("s2r1");
        send("keyed", 2, 0, 20);
        a.await("SELECT countEqual(assignments.state, 'WAITING_FOR_SHARD'), state_reason LIKE '%stays with shard 02%'"
                + " FROM system.kafka_consumers WHERE table = 'keyed'", "2\t1");
        assertThat(a.ask("SELECT state, nodes_away, consumed" + pipeline)).isEqualTo("blocked\t['s2r1']\t\\N");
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
    void aProposedPipelineBringsTheVersionsOfARowTogetherOnOneShard() throws Exception {
        TestNode a = cluster.node("s1r1");
        broker.createTopic("changes", 4);
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            for (int i = 0; i < 80; i++) {
                String row = "{\"id\":" + i % 40 + "}";
                var _ = producer.send(new ProducerRecord<>("changes", row,
                        (i < 70 ? "{\"op\":\"u\",\"after\":" + row + "}" : "{\"op\":\"d\",\"before\":" + row + "}")
                                .getBytes(StandardCharsets.UTF_8)));
            }
        }
        a.run(a.ask("SELECT replaceAll(value, '\\n', ' ') FROM proposePipeline('" + broker.bootstrap()
                + "', 'changes', kafka_flush_interval_ms = 50) WHERE kind = 'statement' FORMAT TSVRaw")
                .lines()
                .toArray(String[]::new));
        a.await("SELECT count(), max(id), uniqExact(_shard_num) FROM changes_all FINAL", "30\t29\t2");
        a.run("DROP TABLE changes_mv, changes_queue");
    }

    @Test
    void aDrainedNodeHandsItsWorkToAnotherReplicaAndTheLastOneSaysSo() throws Exception {
        TestNode a = cluster.node("s1r1");
        broker.createTopic("drained", 4);
        TestNode replica = cluster.add("s1r2", "01",
                QUICK + "}\nusers: {default: {profile: ro}}\nprofiles: {ro: {readonly: 2}}\n");
        a.run(kafka("drained"), "CREATE TABLE rows (k UInt32) ENGINE = MergeTree ORDER BY k",
                "CREATE MATERIALIZED VIEW handed TO rows AS SELECT k FROM drained");
        replica.await("SELECT sum(length(assignments.topic)) > 0 FROM system.kafka_consumers", "1");
        assertThat(cluster.admin("s1r2", "drain").status()).as("a read-only user").isEqualTo(1);
        assertThat(a.ask(
                "async_insert=1&wait_for_async_insert=0&async_insert_use_adaptive_busy_timeout=0&async_insert_busy_timeout_ms=60000",
                "INSERT INTO rows VALUES (7)")).isEmpty();

        AdminRun first = cluster.admin("s1r1", "drain");
        assertThat(first.text()).contains("Done: Another replica has each of its parts", "safe to stop");
        assertThat(first.status()).isZero();
        assertThat(replica.ask("SELECT k FROM rows")).isEqualTo("7");
        assertThat(ready(a)).contains("drained");
        assertThat(a.ask("SELECT count() FROM system.kafka_consumers")).isEqualTo("0");
        replica.await("SELECT value LIKE '%s1r2%' FROM system.zookeeper WHERE path = '/leases' AND name = 'chores-01'",
                "1");
        replica.await("SELECT sum(length(assignments.topic)) FROM system.kafka_consumers", "2");

        TestNode b = cluster.node("s2r1");
        b.run("CREATE TABLE everywhere AS rows ENGINE = Distributed(default, default, rows, k)",
                "INSERT INTO everywhere SELECT number FROM numbers(100)");
        assertThat(b.ask(
                "SELECT DISTINCT hostName() FROM everywhere WHERE _shard_num = 1 SETTINGS load_balancing = 'in_order'"))
                .isEqualTo("s1r2");
        assertThat(b.ask("SELECT count() FROM everywhere")).isEqualTo("101");

        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        assertThat(AdminCli.run(new String[] {"drain", "--data-directory", dir.resolve("s1r2").toString()}, out, out))
                .isEqualTo(4);
        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("last replica of shard 01",
                "s1r1 is drained too");

        assertThat(cluster.admin("s1r1", "drain", "--undo").text()).contains("at work again");
        assertThat(ready(a)).startsWith("Ok.");
        a.await("SELECT sum(length(assignments.topic)) FROM system.kafka_consumers", "2");
        cluster.stop("s1r2");
        a.run("DROP TABLE handed", "SYSTEM DROP REPLICA 's1r2'");
    }

    @Test
    void aDrainSaysWhatItWaitsForWhenItsTimeIsUp() throws Exception {
        TestNode b = cluster.node("s2r1");
        var running = b.client()
                .sendAsync(b.request("query_id=slow")
                        .POST(HttpRequest.BodyPublishers
                                .ofString("SELECT sleepEachRow(0.05) FROM numbers(2000) SETTINGS max_block_size = 1"))
                        .build(),
                        HttpResponse.BodyHandlers.discarding());
        b.await("SELECT count() FROM system.processes WHERE query_id = 'slow'", "1");

        AdminRun run = cluster.admin("s2r1", "drain", "--timeout", "1");
        b.ask("KILL QUERY WHERE query_id = 'slow'");
        running.handle((_, _) -> true).get();

        assertThat(run.status()).as(run.text()).isEqualTo(3);
        assertThat(run.text()).contains("It waits for");
        assertThat(cluster.admin("s2r1", "drain").text()).contains("last live replica of shard 02",
                "topic partitions wait");
        assertThat(cluster.admin("s2r1", "drain", "--undo").status()).isZero();
    }

    private static String ready(TestNode node) throws Exception {
        return node.client()
                .send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + "/ready")).build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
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
