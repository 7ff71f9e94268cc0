package io.millrace.server.it.zkrecovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.millrace.lake.table.IcebergFailpoints;
import io.millrace.server.main.AdminRun;
import io.millrace.server.main.SavedDirectory;
import io.millrace.server.main.TestNode;
import io.millrace.storage.zkrecovery.ZkRecoveryFailpoints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestWatcher;
import org.junit.jupiter.api.io.TempDir;

/**
 * One cluster lives through all that can happen to its ZooKeeper, so each test begins where the one before has ended. It is a trial on node
 * a at first. Then b joins its shard, and c founds another. {@link LostZooKeeperUnderLoadIT} has Kafka.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ZkRecoveryIT {
    private static final String ROWS = "SELECT groupArray(k) FROM (SELECT k FROM t ORDER BY k)";
    private static final String IN_LAKE = "SELECT arraySort(groupArray(k)) FROM file('lake/data/**/*.parquet')";
    private static final String KEYS = "test: {failpoints: true}\ninterserver_http_credentials: {user: u, password: secret}\n";

    @TempDir
    private static Path dir;
    private static FragileZooKeeper zooKeeper;
    private static String root = "/first";
    private static final Map<String, TestNode> NODES = new TreeMap<>();

    private static volatile boolean hasFailed;

    @RegisterExtension
    static final TestWatcher STOP_AT_A_FAILURE = new TestWatcher() {
        @Override
        public void testFailed(ExtensionContext context, Throwable cause) {
            hasFailed = true;
        }
    };

    @BeforeEach
    void requireTheCluster() {
        assumeFalse(hasFailed, "an earlier test has failed");
    }

    @BeforeAll
    static void startZooKeeper() throws IOException {
        zooKeeper = new FragileZooKeeper(dir.resolve("zookeeper"));
    }

    @AfterAll
    static void stopAll() {
        NODES.values().parallelStream().forEach(TestNode::close);
        zooKeeper.close();
    }

    private static TestNode node(String name) {
        return NODES.get(name);
    }

    private static void stop(String name) {
        NODES.remove(name).close();
    }

    private static TestNode start(String name) throws Exception {
        return start(name, zooKeeper.keys(root));
    }

    /** Returns when it takes statements. */
    private static TestNode start(String name, String keys) throws Exception {
        if (NODES.containsKey(name)) {
            stop(name);
        }
        TestNode node = TestNode.named(dir.resolve(name), name,
                KEYS + "user_files_path: " + Files.createDirectories(dir.resolve("files")) + "\n" + keys
                        + (name.equals("c") ? "macros: {shard: '02'}\n" : ""));
        NODES.put(name, node);
        node.await("SELECT 1", "1");
        return node;
    }

    private static AdminRun recover(String... arguments) {
        return AdminRun.of(node("a"),
                Stream.concat(Stream.of("recover", "--wait", "90"), Stream.of(arguments)).toArray(String[]::new));
    }

    /** A node has another port after each start here. */
    private static String address(String name) {
        return "--node=127.0.0.1:" + node(name).innerPort("interserver_http_port");
    }

    private static void failAt(String failpoint, String... arguments) {
        AdminRun.of(node("a"), "failpoint", "arm", failpoint + "=error").expect(0);
        AdminRun run = recover(arguments);
        if (failpoint.equals(ZkRecoveryFailpoints.AFTER_ID) && run.status() == 0) {
            run.expect(0, "rebuilt already"); // the node has noticed the complete tree before it told of the error
        } else {
            run.expect(1, failpoint);
        }
    }

    private static String insert(int k) {
        return "INSERT INTO t (k) VALUES (" + k + ")";
    }

    @Test
    @Order(1)
    void aTrialSurvivesTheLossOfItsEmbeddedZooKeeper() throws Exception {
        start("a", "").run("CREATE TABLE t (k UInt32) ENGINE = ReplicatedMergeTree ORDER BY k", insert(1), insert(2),
                "CREATE TABLE map (k String, v UInt8) ENGINE = KeeperMap('/map') PRIMARY KEY k",
                "CREATE TABLE small (k UInt8) ENGINE = Log",
                "INSERT INTO small VALUES (7)", "CREATE TABLE gone (k UInt8) ORDER BY k", "DROP TABLE gone");
        leaveRowsInTheOutboxThatTheLakeHas();
        recover("--apply").expect(4, "ZooKeeper is sound");
        recover("--apply", "--from", "embedded").expect(1, "name the new ZooKeeper in the configuration");
        assertThat(node("a").ask("SYSTEM RESTORE REPLICA t")).startsWith("Code: 36.")
                .contains("Replica must be readonly");
        stop("a");
        SavedDirectory.delete(dir.resolve("a/zookeeper"));

        TestNode a = start("a", "");
        assertThat(a.ask(insert(3))).startsWith("Code: 242.").contains("millrace admin recover");
        recover().expect(0, "in rescue mode", "Warning: Only ZooKeeper had the rows of default.map",
                "Table default.gone [dropped, waits for UNDROP] (", "Table default.t (",
                "Nothing was changed");
        assertThat(a.ask(insert(3))).startsWith("Code: 242.");
        recover("--apply").expect(0, "ZooKeeper is rebuilt.", "Node a is ready");

        a.run(insert(2), insert(3), "INSERT INTO map VALUES ('x', 1)", "OPTIMIZE TABLE t FINAL");
        assertThat(a.ask(ROWS)).as("the repeated INSERT is recognized").isEqualTo("[1,2,3]");
        assertThat(a.ask("SELECT k FROM small")).isEqualTo("7");
        a.run("INSERT INTO lake VALUES (2)");
        assertThat(a.ask(IN_LAKE)).isEqualTo("[1,2]");
    }

    private static void leaveRowsInTheOutboxThatTheLakeHas() throws Exception {
        AdminRun.of(node("a"), "failpoint", "arm", IcebergFailpoints.BEFORE_DROP + "=error@every").expect(0);
        node("a").run("CREATE TABLE lake (k UInt32) ENGINE = IcebergLocal('lake')"
                + " SETTINGS iceberg_shared_directory = 1, iceberg_commit_interval_ms = 0",
                "CREATE TABLE feed (k UInt32) ENGINE = Null",
                "CREATE MATERIALIZED VIEW fed TO lake AS SELECT k FROM feed",
                "INSERT INTO feed VALUES (1)");
        node("a").await("SELECT unsent_rows, last_commit_rows FROM system.iceberg_outboxes", "1\t1");
    }

    @Test
    @Order(2)
    void itMovesToARealZooKeeperAndGrows() throws Exception {
        TestNode a = start("a");
        recover().expect(0, "--from embedded");
        recover("--from", "/elsewhere").expect(1, "is not in ZooKeeper at");
        failAt(ZkRecoveryFailpoints.AFTER_CLOSING_OLD, "--apply", "--from", "embedded");
        failAt(ZkRecoveryFailpoints.AFTER_WRITE, "--apply", "--from", "embedded");
        recover("--apply", "--from", "embedded").expect(0, "are copied from the embedded ZooKeeper", "Node a is ready");

        start("b").await(ROWS, "[1,2,3]");
        start("c").run(insert(10));
        a.run(insert(3), "CREATE TABLE everywhere AS t ENGINE = Distributed(default, default, t, k)",
                "ALTER TABLE t ON CLUSTER default DELETE WHERE k = 0 FORMAT Null");
        assertThat(node("b").ask("SELECT v FROM map")).isEqualTo("1");
        assertThat(a.ask("SELECT sum(k) FROM everywhere")).isEqualTo("16");
    }

    @Test
    @Order(3)
    void anEmptiedZooKeeperIsRecoveredForNodesThatAreBehind() throws Exception {
        node("b").run("CREATE USER gone", "CREATE USER ann", "GRANT SELECT ON map TO ann");
        stop("b");
        node("a").run(insert(4), "OPTIMIZE TABLE t FINAL", "DROP TABLE small SYNC",
                "ALTER TABLE t ADD COLUMN v UInt8 DEFAULT 9",
                "CREATE TABLE late (k UInt8) ORDER BY k", "INSERT INTO late VALUES (5)", "DROP USER gone",
                "REVOKE SELECT ON map FROM ann", "GRANT SELECT ON t TO ann",
                "CREATE ROW POLICY few ON t USING k < 3 TO ann",
                "CREATE SETTINGS PROFILE small SETTINGS max_block_size = 77 CONST TO ann",
                "CREATE QUOTA modest FOR INTERVAL 1 HOUR MAX queries = 100 TO ann");
        zooKeeper.empty();

        recover("--apply").expect(1, "node b cannot be reached", "--without b");
        recover("--apply", "--without", "b", "--without", "c").expect(1, "All nodes of shard 02 are left out");
        recover("--apply", "--without", "d").expect(1, "the nodes are a, b, c");
        try (TestNode empty = TestNode.named(dir.resolve("empty"), "b", KEYS + zooKeeper.keys(root))) {
            empty.await("SELECT 1", "1");
            recover("--node", "127.0.0.1:" + empty.innerPort("interserver_http_port")).expect(1,
                    "has an empty data directory");
            recover("--apply", "--without", "b").expect(1, "has another cluster", "running nodes b");
        }
        start("b", zooKeeper.keys("/mistyped"));
        recover("--apply", address("b")).expect(1, "Node b is configured with another ZooKeeper");
        start("b");
        AdminRun.of(node("a"), "failpoint", "arm", ZkRecoveryFailpoints.AFTER_STOP + "=pause:600000").expect(0);
        AdminRun.of(node("a"), "failpoint", "arm", ZkRecoveryFailpoints.AFTER_SAVE + "=error").expect(0);
        CompletableFuture<AdminRun> first = CompletableFuture.supplyAsync(() -> recover("--apply", address("b")));
        LostZooKeeperIT.awaitReadiness(node("c"), "rescue mode");
        assertThat(node("c").ask("user=ann", ROWS)).as("the policy holds in rescue mode").isEqualTo("[]");
        assertThat(node("c").ask("user=gone", "SELECT 1")).startsWith("Code: 516.");
        assertThat(node("b").ask("user=gone", "SELECT 1")).as("b knows no better yet").isEqualTo("1");
        AdminRun second;
        do {
            second = AdminRun.of(node("c"), "recover", address("b"));
        } while (second.status() == 0 && !first.isDone()); // c may have noticed the loss by itself
        second.expect(1, "Another recovery is running on node a");
        AdminRun.of(node("a"), "failpoint", "disarm", ZkRecoveryFailpoints.AFTER_STOP).expect(0);
        first.get().expect(1, "is saved in", ZkRecoveryFailpoints.AFTER_SAVE);
        for (String failpoint : List.of(ZkRecoveryFailpoints.AFTER_CLAIM,
                ZkRecoveryFailpoints.AFTER_WRITE, ZkRecoveryFailpoints.AFTER_ID)) {
            failAt(failpoint, "--apply", address("b"));
        }
        // Without b's address: b may be adopting the complete tree just now, and then gets another port.
        recover("--apply").expect(0, "rebuilt already", "All 3 nodes are ready");

        TestNode b = node("b");
        assertThat(b.ask(ROWS)).isEqualTo("[1,2,3,4]");
        assertThat(b.ask("SELECT sum(k) FROM everywhere")).isEqualTo("20");
        assertThat(b.ask("SELECT k, (SELECT max(v) FROM t) FROM late")).isEqualTo("5\t9");
        assertThat(b.ask("EXISTS small")).isEqualTo("0");
        assertThat(b.ask("user=ann", ROWS)).isEqualTo("[1,2]");
        assertThat(b.ask("user=ann", "SELECT getSetting('max_block_size'), quota_name FROM system.quota_usage"))
                .isEqualTo("77\tmodest");
        for (TestNode node : NODES.values()) {
            assertThat(node.ask("user=ann", "SELECT v FROM map")).startsWith("Code: 497.");
            assertThat(node.ask("user=gone", "SELECT 1")).startsWith("Code: 516.");
        }
        b.run("DROP TABLE late SYNC", "INSERT INTO map VALUES ('y', 2)",
                "ALTER TABLE t ON CLUSTER default DELETE WHERE k IN (4, 10) SETTINGS mutations_sync = 2 FORMAT Null");
        assertThat(node("c").ask("SELECT sum(k) FROM everywhere")).isEqualTo("6");
        assertThat(node("a").ask("EXISTS late")).isEqualTo("0");
    }

    @Test
    @Order(4)
    void aNodeThatWasLeftOutOfAnOutdatedZooKeeperDetachesWhatOnlyItHas() throws Exception {
        SavedDirectory older = zooKeeper.save();
        node("a").await("SELECT count() FROM system.replicas WHERE is_readonly", "0");
        node("a").run(insert(5), "INSERT INTO lake VALUES (3)");
        stop("a");
        node("b").run(insert(6));
        stop("b");
        zooKeeper.restore(older);
        start("a");

        recover("--apply", "--without", "b").expect(1, "Iceberg tables of default.lake", "add --allow-duplicates");
        failAt(ZkRecoveryFailpoints.AFTER_CLEAR, "--apply", "--without", "b", "--allow-duplicates");
        recover("--apply", "--without", "b", "--allow-duplicates").expect(0, "left out", "All 2 nodes are ready",
                "A REVOKE or DROP USER that only b had applied", "Iceberg tables of default.lake");
        assertThat(node("a").ask("SELECT v FROM map")).as("from the tree that the first attempt has saved")
                .isEqualTo("2");
        node("a").run(insert(7), "INSERT INTO lake VALUES (4)");
        assertThat(node("a").ask(IN_LAKE)).isEqualTo("[1,2,3,4]");

        TestNode b = start("b");
        b.await(ROWS, "[1,2,3,5,7]");
        assertThat(b.ask("SELECT message FROM system.warnings"))
                .contains("default.t on node b: 1 part with 1 row is kept");
        b.run("ALTER TABLE t ATTACH PARTITION ALL");
        node("a").await(ROWS, "[1,2,3,5,6,7]");
    }

    @Test
    @Order(5)
    void aScriptForClickHouseMendsATableThatHasLostItsZnodes() throws Exception {
        node("a").run("CREATE TABLE other (k UInt8) ORDER BY k", "INSERT INTO other VALUES (1)");
        zooKeeper.deleteAll(root, "/tables/" + node("a").ask("SELECT uuid FROM system.tables WHERE name = 't'"));

        for (TestNode node : NODES.values()) {
            node.run("SYSTEM RESTORE REPLICA t", "SYSTEM RESTORE REPLICA other ON CLUSTER default");
        }

        node("b").run(insert(8));
        node("a").await(ROWS, "[1,2,3,5,6,7,8]");
        assertThat(node("c").ask("SYSTEM RESTORE REPLICA t")).startsWith("Code: 36.");
    }

    @Test
    @Order(6)
    void aNodeThatIsForgottenInAMoveIsToldWhereTheClusterIs() throws Exception {
        stop("b");
        String former = root;
        root = "/second";
        start("a");
        start("c");
        recover("--apply", "--from", former, "--without", "b", address("c")).expect(0, "All 2 nodes are ready");

        assertThat(start("b", zooKeeper.keys(former)).ask(insert(9))).startsWith("Code: 242.")
                .contains("has moved", "(root /second)");
        AdminRun.of(node("b"), "recover", "--apply").expect(1);
        start("b").run(insert(9));
        node("a").await(ROWS, "[1,2,3,5,6,7,8,9]");
    }
}
