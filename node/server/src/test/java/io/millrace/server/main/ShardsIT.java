package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.admin.AdminCli;
import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.zookeeper.CuratorZnodes;
import io.millrace.coordination.zookeeper.ZooKeeperConfig;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shards and nodes count whether they run or not. */
final class ShardsIT {
    private static final String ON_ALL_SHARDS = "SELECT count() FROM cluster(default, default.t)";

    @TempDir
    private Path dir;

    private TestNode start(String name, String shard, EmbeddedZooKeeper zooKeeper) throws IOException {
        return TestNode.member(dir.resolve(name), name, zooKeeper, "macros: {shard: '" + shard + "'}\n");
    }

    /** What {@code millrace admin members --all} prints. */
    private static String members(EmbeddedZooKeeper zooKeeper) {
        String address;
        try (CuratorZnodes znodes = CuratorZnodes.connect(ZooKeeperConfig.of(zooKeeper.connectString()),
                Ticker.SYSTEM)) {
            address = new PatientStart(Ticker.SYSTEM, () -> false, _ -> {})
                    .untilDone("connecting", () -> Members.live(znodes))
                    .getFirst()
                    .addresses()
                    .get("rpc");
        }
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        assertThat(AdminCli.run(new String[] {"members", "--all", "--port", address.replaceFirst(".*:", "")}, out, out))
                .as("stopped nodes are no failure")
                .isZero();
        return printed.toString(StandardCharsets.UTF_8);
    }

    @Test
    void aStoppedShardCountsUntilItsNodesAreDropped() throws Exception {
        try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0)) {
            try (TestNode a = start("a", "02", zooKeeper)) {
                a.run("CREATE TABLE t (n UInt8) ENGINE = MergeTree ORDER BY n");
                try (TestNode b = start("b", "01", zooKeeper)) {
                    b.run("INSERT INTO t VALUES (1)");
                    a.await("SELECT shard_num, replica_num, is_local FROM system.clusters", "1\t1\t0\n2\t1\t1");
                }
            }
            try (TestNode a = start("a", "02", zooKeeper)) {
                assertThat(a.ask(ON_ALL_SHARDS)).contains("Code: 279", "shard 01", "b is stopped");
                assertThat(a.ask("SELECT shard_num FROM system.clusters WHERE NOT is_active")).isEqualTo("1");
                assertThat(a.ask("SYSTEM DROP REPLICA 'typo'")).contains("Code: 251", "typo", "[b]");
                a.run("SYSTEM DROP REPLICA 'b' FORCE");
                assertThat(a.ask(ON_ALL_SHARDS)).isEqualTo("0");
            }
        }
    }

    @Test
    void anyReplicaTellsTheShardOfItsNodeAndGoesWithIt() throws Exception {
        try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
                TestNode a = start("a", "01", zooKeeper)) {
            a.run("CREATE TABLE t (n UInt8) ENGINE = Log");
            try (TestNode b = start("b", "02", zooKeeper);
                    TestNode c = TestNode.member(dir.resolve("c"), "c", zooKeeper,
                            "macros: {shard: '01', replica: r3}\n")) {
                b.run("INSERT INTO t VALUES (1)");
                c.run("INSERT INTO t VALUES (2)");
            }
            String replicas = "SELECT name FROM system.zookeeper WHERE path = '/tables/"
                    + a.ask("SELECT uuid FROM system.tables WHERE name = 't'") + "/01/replicas' ORDER BY name";
            assertThat(a.ask(replicas)).isEqualTo("a\nr3");
            a.run("SYSTEM DROP REPLICA 'c'");
            assertThat(a.ask(replicas)).isEqualTo("a");
        }
    }

    @Test
    void aStoppedReplicaCountsAsANodeAndNotAsAShard() throws Exception {
        try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
                TestNode a = start("a", "01", zooKeeper)) {
            a.run("CREATE TABLE t (n UInt8) ENGINE = ReplicatedMergeTree('/x/s{shard}/{table}', '{replica}') ORDER BY n");
            try (TestNode b = start("b", "01", zooKeeper)) {
                b.run("INSERT INTO t VALUES (1)");
            }
            a.run("TRUNCATE TABLE t ON CLUSTER default");
            assertThat(a.ask("SELECT * FROM clusterAllReplicas(default, default.t)")).contains("Code: 279",
                    "b is stopped");
            try (TestNode c = start("c", "02", zooKeeper)) {
                c.run("INSERT INTO t VALUES (2)");
            }
            assertThat(members(zooKeeper)).containsPattern("(?m) c +no .*shard=02");
        }
    }
}
