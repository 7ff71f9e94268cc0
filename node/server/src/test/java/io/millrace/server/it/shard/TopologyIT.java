package io.millrace.server.it.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.sql.SqlClient;
import io.millrace.coordination.replica.ReplicaRegistry;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.server.health.ProcessEnd;
import io.millrace.server.identity.ClusterMemory;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import io.millrace.server.tcp.WireClient;
import io.millrace.storage.rocks.StoreOptions;
import io.millrace.storage.store.PartStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes join and leave shards. Each test leaves the node {@code a} of shard 2 alone in the cluster. */
final class TopologyIT {
    private static final String CLUSTERS = "SELECT shard_num, shard_name, shard_weight, replica_num, database_replica_name,"
            + " is_local, is_active FROM system.clusters FORMAT Values";

    @TempDir
    private static Path dir;
    private static ShardedCluster cluster;
    private static TestNode a;

    @BeforeAll
    static void start() throws Exception {
        cluster = new ShardedCluster(dir, "");
        a = cluster.add("a", "2", "tcp_port: 0\n");
        a.run("CREATE TABLE t (n UInt8) ENGINE = MergeTree ORDER BY n",
                "CREATE TABLE whole AS t ENGINE = Distributed(default, default, t)",
                "CREATE TABLE `é%\\n` (n UInt8) ENGINE = ReplicatedMergeTree('/x/s{shard}/u', '{replica}') ORDER BY n",
                "CREATE TABLE everywhere (n UInt8) ENGINE = ReplicatedMergeTree('/x/all', '{replica}') ORDER BY n",
                "INSERT INTO everywhere VALUES (1)");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static List<String> notices(String session, String query) throws Exception {
        return a.send("session_id=" + session, query).headers().allValues("X-Millrace-Notice");
    }

    private static UUID uuidOfT() throws Exception {
        return UUID.fromString(a.ask("SELECT uuid FROM system.tables WHERE name = 't'"));
    }

    private static void assertClientsAreTold() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        assertThat(SqlClient.run(
                new String[] {"--port", String.valueOf(a.httpPort()), "--query",
                    "SELECT count() FROM t; SELECT count() FROM t"},
                InputStream.nullInputStream(), new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8))).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("0\n0\n");
        assertThat(err.toString(StandardCharsets.UTF_8).lines()).singleElement()
                .asString()
                .startsWith("Notice: Table default.t");
        for (boolean asks : List.of(true, false)) {
            try (WireClient wire = new WireClient(new Socket(InetAddress.getLoopbackAddress(), a.tcpPort()))) {
                wire.hello("", "", "");
                assertThat(wire.run("SELECT * FROM t" + (asks ? " SETTINGS send_logs_level = 'warning'" : "")))
                        .filteredOn(packet -> packet.matches("log .*,4,'Notice','Table default.t .*"))
                        .hasSize(asks ? 1 : 0);
            }
        }
    }

    private static void assertRefused(String directory, String name, String shard) throws IOException {
        try (TestNode node = TestNode.member(dir.resolve(directory), name, cluster.zooKeeper(),
                "macros: {shard: '" + shard + "'}\n")) {
            assertThat(node.awaitExitStatus()).isEqualTo(ProcessEnd.CANNOT_RUN);
        }
    }

    @Test
    void theShardsAreListedAndAQueryOnOneOfThemIsToldSoOnce() throws Exception {
        assertThat(notices("s", "SELECT * FROM t")).isEmpty();
        cluster.add("b", "10", "shard_weight: 3\n");
        assertThat(a.ask(CLUSTERS)).isEqualTo("(1,'2',1,1,'a',1,1),(2,'10',3,1,'b',0,1)");
        assertThat(notices("s", "SELECT * FROM everywhere")).isEmpty();
        assertThat(notices("s", "SELECT * FROM whole")).isEmpty();
        assertThat(notices("s", "SELECT * FROM cluster(default, default.t)")).isEmpty();
        assertThat(notices("s", "SELECT count() FROM t")).singleElement()
                .asString()
                .contains("default.t", "shard 2", "default.whole");
        assertThat(notices("s", "SELECT count() FROM t")).isEmpty();
        assertThat(notices("other", "SELECT * FROM `é%\\n`")).singleElement()
                .asString()
                .contains("%C3%A9%25", "cluster(default, ");
        assertClientsAreTold();
        cluster.stop("b");
        assertThat(a.ask(CLUSTERS)).isEqualTo("(1,'2',1,1,'a',1,1),(2,'10',3,1,'b',0,0)");
        assertThat(cluster.admin("a", "members").text()).containsPattern("(?m)^10 +2 +3 +ACTIVE +0 of 1 +b$");
        a.run("SYSTEM DROP REPLICA 'b'");
        assertThat(a.ask(CLUSTERS)).isEqualTo("(1,'2',1,1,'a',1,1)");
    }

    @Test
    void aStoppedShardCountsUntilItsLastNodeIsDroppedWhichMayReturnWithItsRows() throws Exception {
        cluster.add("f", "5").run("INSERT INTO t VALUES (5)");
        cluster.stop("f");
        a = cluster.restart("a");
        assertThat(a.ask("SELECT * FROM whole")).contains("Code: 279", "shard 5", "f is stopped");
        assertThat(cluster.admin("a", "members", "--all"))
                .satisfies(run -> assertThat(run.text()).containsPattern("(?m) f +no .*shard=5"),
                        run -> assertThat(run.status()).as("stopped nodes are no failure").isZero());
        assertThat(a.ask("SYSTEM DROP REPLICA 'typo'")).contains("Code: 251", "typo", "[f]");
        assertThat(notices("drop", "SYSTEM DROP REPLICA 'f'")).singleElement()
                .asString()
                .contains("Shard 5", "rows of default.t");
        assertThat(a.ask("SELECT count() FROM whole")).isEqualTo("0");

        Placements placements = new Placements(cluster.znodes(), Ticker.SYSTEM);
        cluster.znodes().multi(List.of(placements.create(uuidOfT(), Placement.allOn("n", "2"))));
        cluster.start("f").run("INSERT INTO `é%\\n` VALUES (5)");
        assertThat(a.ask("SELECT * FROM whole")).isEqualTo("5");
        assertThat(placements.read(uuidOfT()).orElseThrow().value().isEnforced()).isFalse();
        placements.delete(uuidOfT());
        cluster.stop("f");
        a.run("SYSTEM DROP REPLICA 'f' FORCE");
    }

    @Test
    void aStoppedReplicaCountsAsANodeAndGoesWithItWhateverItsName() throws Exception {
        try (TestNode g = TestNode.member(dir.resolve("g"), "g", cluster.zooKeeper(),
                "macros: {shard: '2', replica: r3}\n")) {
            g.run("INSERT INTO t VALUES (1)");
        }
        a.run("TRUNCATE TABLE t ON CLUSTER default");
        assertThat(a.ask("SELECT * FROM clusterAllReplicas(default, default.t)")).contains("Code: 279", "g is stopped");
        String replicas = "SELECT name FROM system.zookeeper WHERE path = '/tables/" + uuidOfT()
                + "/2/replicas' ORDER BY name";
        assertThat(a.ask(replicas)).isEqualTo("a\nr3");
        a.run("SYSTEM DROP REPLICA 'g'");
        assertThat(a.ask(replicas)).isEqualTo("a");
    }

    @Test
    void theLastNodeOfAShardWithSlotsIsDroppedOnlyByForce() throws Exception {
        cluster.add("c", "3").run("INSERT INTO `é%\\n` VALUES (1)");
        cluster.stop("c");
        UUID table = uuidOfT();
        Placements placements = new Placements(cluster.znodes(), Ticker.SYSTEM);
        cluster.znodes().multi(List.of(placements.create(table, Placement.allOn("n", "3"))));
        assertThat(a.ask("SYSTEM DROP REPLICA 'c'")).contains("Code: 305", "some keys of default.t",
                "rebalance start --remove 3", "'c' FORCE");
        assertThat(a.ask("SELECT count() FROM system.clusters")).isEqualTo("2");

        a.run("SYSTEM DROP REPLICA 'c' FORCE");
        assertThat(placements.read(table).orElseThrow().value().slots()).containsOnly("2");
        placements.delete(table);
        try (TestNode back = TestNode.member(dir.resolve("c"), "c", cluster.zooKeeper(), "macros: {shard: '3'}\n")) {
            assertThat(back.ask("SELECT message FROM system.warnings")).contains("rescue mode", "SYSTEM DROP REPLICA");
            assertThat(back.ask("SELECT * FROM `é%\\n`")).isEqualTo("1");
            assertThat(a.ask("SELECT count() FROM system.clusters")).isEqualTo("1");
        }
        assertThat(cluster.add("d", "3").ask("SELECT count() FROM `é%\\n`")).isEqualTo("0");
        cluster.stop("d");
        a.run("SYSTEM DROP REPLICA 'd'");
    }

    @Test
    void onlyANodeWithoutRowsChangesItsShard() throws Exception {
        cluster.add("e", "4").run("INSERT INTO t VALUES (1)");
        cluster.stop("e");
        assertRefused("e", "e", "2");
        assertRefused("empty", "e", "2");
        try (PartStore store = PartStore.open(dir.resolve("e/store"), StoreOptions.DEFAULT)) {
            store.space(ClusterMemory.SPACE).delete("shard"); // as the last release leaves it
        }
        assertRefused("e", "renamed", "2");

        cluster.start("e").run("TRUNCATE TABLE t");
        ReplicaRegistry replicas = new ReplicaRegistry(cluster.znodes(), TablePath.of(uuidOfT(), "4"));
        Deadline deadline = Deadline.after(Ticker.SYSTEM, Duration.ofSeconds(60));
        while (replicas.list().getFirst().state().hasParts() && !deadline.isPassed()) {
            deadline.sleep(Duration.ofMillis(20));
        }
        cluster.stop("e");
        a.run("INSERT INTO t VALUES (7)");
        cluster.add("e", "2").await("SELECT * FROM t", "7");
        assertThat(a.ask(CLUSTERS)).isEqualTo("(1,'2',1,1,'a',1,1),(1,'2',1,2,'e',0,1)");
        cluster.stop("e");
        a.run("SYSTEM DROP REPLICA 'e'", "TRUNCATE TABLE t");
    }
}
