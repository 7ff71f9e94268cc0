package io.millrace.server.it.zkrecovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.server.health.ProcessEnd;
import io.millrace.server.main.AdminRun;
import io.millrace.server.main.DoctorRun;
import io.millrace.server.main.SavedDirectory;
import io.millrace.server.main.TestNode;
import io.millrace.storage.rocks.StoreOptions;
import io.millrace.storage.store.PartStore;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** ZooKeeper or a data directory is exchanged while the node is stopped. {@link LostZooKeeperUnderLoadIT} has running nodes. */
final class LostZooKeeperIT {
    private static final String ROOT = "/first";
    private static final String CREATE = "CREATE TABLE t (k UInt32) ENGINE = MergeTree ORDER BY k";
    private static final String ROWS = "SELECT groupArray(k) FROM (SELECT k FROM t ORDER BY k)";

    @TempDir
    private Path dir;
    private FragileZooKeeper zooKeeper;

    @BeforeEach
    void startZooKeeper() throws IOException {
        zooKeeper = new FragileZooKeeper(dir.resolve("zookeeper"));
    }

    @AfterEach
    void stopZooKeeper() {
        zooKeeper.close();
    }

    private TestNode start(String name) throws IOException {
        return start(name, zooKeeper.keys(ROOT));
    }

    private TestNode start(String name, String keys) throws IOException {
        return TestNode.named(dir.resolve(name), name, keys);
    }

    /** Starts the node, runs the statements and stops it. */
    private void run(String name, String... statements) throws Exception {
        try (TestNode node = start(name)) {
            node.run(statements);
        }
    }

    private static String insert(int k) {
        return "INSERT INTO t VALUES (" + k + ")";
    }

    /** Leaves what the releases up to format level 6 stored. */
    private void forgetCluster(String name) {
        try (PartStore store = PartStore.open(dir.resolve(name).resolve("store"), StoreOptions.DEFAULT)) {
            store.space("cluster").deleteAll("");
            store.space("published").deleteAll("");
            store.space("journal").deleteAll("");
        }
    }

    static String ready(TestNode node) throws IOException, InterruptedException {
        return node.client()
                .send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + "/ready")).build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    static void awaitReadiness(TestNode node, String text) throws IOException, InterruptedException {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, Duration.ofSeconds(90));
        String last = ready(node);
        while (!last.contains(text) && !deadline.isPassed() && deadline.sleep(Duration.ofMillis(20))) {
            last = ready(node);
        }
        assertThat(last).contains(text);
    }

    private static void assertRescueMode(TestNode node, String finding, String rows) throws Exception {
        assertThat(node.ask(insert(99))).startsWith("Code: 242.")
                .contains("rescue mode", finding, "millrace admin recover");
        assertThat(node.ask("async_insert=1&wait_for_async_insert=0", insert(99))).startsWith("Code: 242.");
        assertThat(node.ask("CREATE TABLE u (k UInt8) ORDER BY k")).startsWith("Code: 242.");
        assertThat(node.ask("TRUNCATE t")).startsWith("Code: 242.");
        assertThat(ready(node)).startsWith("Not ready").contains("rescue mode", finding);
        assertThat(node.ask("SELECT message FROM system.warnings")).contains(finding);
        assertThat(node.ask("SELECT DISTINCT is_readonly FROM system.replicas")).isEqualTo("1");
        assertThat(node.ask(ROWS)).isEqualTo(rows);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEmptiedZooKeeperIsNoticedAndTheRightOneEndsTheMode(boolean isOfEarlierRelease) throws Exception {
        run("a", CREATE, insert(1), insert(2), "CREATE TABLE empty (k UInt8) ORDER BY k",
                "CREATE DICTIONARY keys (k UInt64) PRIMARY KEY k SOURCE(CLICKHOUSE(TABLE 't')) LAYOUT(HASHED()) LIFETIME(0)");
        if (isOfEarlierRelease) {
            forgetCluster("a");
        }
        SavedDirectory right = zooKeeper.save();
        zooKeeper.empty();
        try (TestNode a = start("a")) {
            assertRescueMode(a, "has no cluster", "[1,2]");
            assertThat(a.ask("SELECT count() FROM empty")).isEqualTo("0");
            assertThat(a.ask("SELECT dictHas('keys', 2)")).isEqualTo("1");
            assertThat(DoctorRun.report(a, "default"))
                    .contains("answers, but is in rescue mode", "millrace admin recover", "status 1")
                    .containsPattern("SKIP +Backups +The list of backups is in ZooKeeper");
        }
        // Now it is another cluster's, with a longer history.
        run("new", CREATE, insert(7), insert(8), insert(9), "CREATE DATABASE d", "CREATE DATABASE e",
                "CREATE DATABASE f");
        try (TestNode a = start("a")) {
            assertRescueMode(a, "but this node belongs to", "[1,2]");
            AdminRun.of(a, "recover", "--apply")
                    .expect(1, "has another cluster");
        }
        zooKeeper.restore(right);
        try (TestNode a = start("a")) {
            a.run(insert(3));
            assertThat(a.ask(ROWS)).isEqualTo("[1,2,3]");
            awaitReadiness(a, "Ok.");
        }
    }

    @Test
    void aRecoveryEndsTheJobsAndKeepsTheirTables() throws Exception {
        try (TestNode a = start("a")) {
            for (String table : List.of("rebuilt", "rebuilding", "source")) {
                a.run("CREATE TABLE " + table + " ORDER BY k AS SELECT number AS k FROM numbers(20000)");
            }
            String slow = " SETTINGS wait_for_job = 0, max_job_rows_per_second = 1";
            a.run("REBUILD TABLE rebuilt ORDER BY -k", "REBUILD TABLE rebuilding ORDER BY -k" + slow,
                    "CREATE MATERIALIZED VIEW filling ORDER BY k POPULATE AS SELECT k FROM source" + slow);
            a.await("SELECT count() FROM system.jobs WHERE status = 'running' AND read_rows > 0", "2");
            zooKeeper.empty();
            awaitReadiness(a, "rescue mode");

            AdminRun.of(a, "recover", "--apply").expect(0, "ZooKeeper is rebuilt.");

            a.await("SELECT table, status, exception LIKE 'ZooKeeper has lost%' FROM system.jobs ORDER BY table",
                    "filling\tfailed\t1\nrebuilding\tfailed\t1\nrebuilt\tfailed\t1");
            a.await("SELECT name, sorting_key, total_rows FROM system.tables WHERE database = 'default' ORDER BY name",
                    "rebuilding\tk\t20000\nrebuilt\t-k\t20000\nsource\tk\t20000");
            a.await("SELECT count(former_table_until) FROM system.jobs", "0");
            a.await("REBUILD TABLE rebuilding ORDER BY -k", "");
            assertThat(a.ask("SELECT count(), uniqExact(k) FROM rebuilding")).isEqualTo("20000\t20000");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOlderCopyIsNoticedEvenAfterAnotherNodeHasWrittenToIt(boolean isOfEarlierRelease) throws Exception {
        try (TestNode a = start("a"); TestNode b = start("b")) {
            a.run(CREATE, insert(1));
            b.await(ROWS, "[1]");
        }
        SavedDirectory older = zooKeeper.save();
        run("a", insert(2), insert(3));
        if (isOfEarlierRelease) {
            forgetCluster("a");
        }
        zooKeeper.restore(older);
        try (TestNode a = start("a")) {
            assertRescueMode(a, "ends before entry", "[1,2,3]");
        }
        run("b", insert(4), insert(5), insert(6), insert(7));
        try (TestNode a = start("a")) {
            assertRescueMode(a, "has other entries", "[1,2,3]");
        }
    }

    @Test
    void lostStatementsAreNoticedEvenAfterOthersHaveTakenTheirPlace() throws Exception {
        run("a", CREATE, insert(1), "CREATE USER ann, bob, eve", "CREATE ROLE reader",
                "GRANT SELECT ON t TO ann, bob, reader", "GRANT reader TO eve");
        SavedDirectory older = zooKeeper.save();
        run("a", "REVOKE SELECT ON t FROM ann", "DROP USER eve");
        zooKeeper.restore(older);
        try (TestNode a = start("a")) {
            assertRescueMode(a, "ends before statement", "[1]");
        }
        try (TestNode b = start("b")) {
            b.run("CREATE DATABASE other", "CREATE DATABASE longer", "CREATE DATABASE longest");
            try (TestNode a = start("a")) {
                assertRescueMode(a, "has another statement", "[1]");
                assertThat(a.ask("user=ann", ROWS)).startsWith("Code: 497.");
                AdminRun.of(a, "recover")
                        .expect(0, "Warning: Node a differs from node b in user `ann`",
                                "are withdrawn", "GRANT SELECT ON default.t TO ann; GRANT reader TO eve");
                AdminRun.of(a, "recover", "--apply").expect(0);
                for (TestNode node : List.of(a, b)) {
                    node.await("SELECT user_name FROM system.grants WHERE user_name IN ('ann', 'bob')", "bob");
                    assertThat(node.ask("user=eve", ROWS)).startsWith("Code: 497.");
                }
            }
        }
    }

    @Test
    void directoriesOfAnEarlierReleaseCanBeRecoveredIfTheirNodesAreNamed() throws Exception {
        try (TestNode a = start("a"); TestNode b = start("b")) {
            a.run(CREATE, insert(1));
            b.await(ROWS, "[1]");
        }
        run("b", insert(2));
        forgetCluster("a");
        forgetCluster("b");
        zooKeeper.empty();

        try (TestNode a = start("a"); TestNode b = start("b")) {
            assertThat(a.ask("SYSTEM RESTORE REPLICA t")).contains("No disk remembers which nodes");
            b.await(ROWS, "[1,2]");
            AdminRun.of(a, "recover", "--apply", "--node", "127.0.0.1:" + b.innerPort("interserver_http_port"))
                    .expect(0, "All 2 nodes are ready");
            a.run(insert(3));
            assertThat(a.ask(ROWS)).isEqualTo("[1,2,3]");
        }
    }

    @Test
    void theEmbeddedZooKeeperIsCheckedToo() throws Exception {
        Path embedded = dir.resolve("a/zookeeper");
        try (TestNode a = start("a", "")) {
            a.run(CREATE, insert(1));
        }
        SavedDirectory older = SavedDirectory.of(embedded);
        try (TestNode a = start("a", "")) {
            a.run(insert(2));
        }
        older.restoreAs(embedded);
        try (TestNode a = start("a", "")) {
            assertRescueMode(a, "older copy", "[1,2]");
        }

    }

    @Test
    void anOlderOrCopiedDirectoryCatchesUp() throws Exception {
        run("a", CREATE, insert(1));
        SavedDirectory older = SavedDirectory.of(dir.resolve("a"));
        try (TestNode a = start("a"); TestNode b = start("b")) {
            a.run(insert(2));
            b.await(ROWS, "[1,2]");
            a.await("SELECT replicas_agree FROM system.replicas", "1");
        }
        older.restoreAs(dir.resolve("a"));
        older.restoreAs(dir.resolve("copy"));
        try (TestNode a = start("a")) {
            assertThat(a.ask(ROWS)).as("while the only holder of a row is away").startsWith("Code: 369.");
            assertThat(ready(a)).startsWith("Not ready");
            try (TestNode b = start("b"); TestNode copy = start("copy")) {
                a.run(insert(3));
                copy.run(insert(4));
                for (TestNode node : new TestNode[] {a, b, copy}) {
                    node.await(ROWS, "[1,2,3,4]");
                    awaitReadiness(node, "Ok.");
                }
                assertThat(b.ask("SELECT message FROM system.warnings")).contains("a, copy", "installation_id");
            }
        }
    }

    @Test
    void aCopyOfTheDirectoryOfAnotherShardDoesNotStart() throws Exception {
        run("a", CREATE, insert(1), insert(2));
        SavedDirectory.of(dir.resolve("a")).restoreAs(dir.resolve("copy"));
        try (TestNode copy = start("copy", zooKeeper.keys(ROOT) + "macros: {shard: '02'}\n")) {
            assertThat(copy.awaitExitStatus()).isEqualTo(ProcessEnd.CANNOT_RUN);
        }
    }

    @Test
    void aTableThatWasCreatedAgainWithItsUuidIsNoFinding() throws Exception {
        String create = CREATE.replace("TABLE t", "TABLE t UUID '00000000-0000-4000-8000-000000000001'");
        run("a", create, insert(1), insert(2));
        try (TestNode b = start("b")) {
            b.run("DROP TABLE t SYNC");
            zooKeeper.logAgain(ROOT, "default.t");
            b.run("CREATE DATABASE later", insert(3));
            try (TestNode a = start("a")) {
                awaitReadiness(a, "Ok.");
                assertThat(a.ask("SELECT count() FROM system.warnings")).isEqualTo("0");
                a.await(ROWS, "[3]");
            }
        }
    }

    @Test
    void aTableWhoseZnodesWereDeletedCanBeDropped() throws Exception {
        run("a", CREATE, insert(1));
        zooKeeper.deleteAll(ROOT, "/tables");
        try (TestNode a = start("a")) {
            assertThat(a.ask("max_execution_time=1", insert(2))).startsWith("Code: ");
            assertThat(ready(a)).contains("default.t takes no rows");
            a.run("DROP TABLE t SYNC", CREATE, insert(3));
            assertThat(a.ask(ROWS)).isEqualTo("[3]");
            awaitReadiness(a, "Ok.");
        }
    }
}
