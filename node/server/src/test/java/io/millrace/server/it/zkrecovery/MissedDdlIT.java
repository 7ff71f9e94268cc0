package io.millrace.server.it.zkrecovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.ddl.DdlFailpoints;
import io.millrace.server.main.AdminRun;
import io.millrace.server.main.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Statements reach a node that has not applied the last DDL statement. */
final class MissedDdlIT {
    private static final String WITHIN_A_SECOND = "distributed_ddl_task_timeout=1";

    @TempDir
    private Path dir;
    private FragileZooKeeper zooKeeper;
    private TestNode late;

    @BeforeEach
    void startLateNode() throws Exception {
        zooKeeper = new FragileZooKeeper(dir.resolve("zookeeper"));
        late = start("late", "01");
    }

    @AfterEach
    void stop() {
        catchUp();
        late.close();
        zooKeeper.close();
    }

    @Test
    void anInsertAfterALostConnectionSkipsNoView() throws Exception {
        try (TestNode other = start("other", "01")) {
            other.run("CREATE TABLE t (k UInt8) ORDER BY k", "CREATE TABLE copy AS t",
                    "CREATE TABLE local (k UInt8) ENGINE = Memory");
            miss(other, "CREATE MATERIALIZED VIEW v TO copy AS SELECT k FROM t");
            var _ = zooKeeper.save(); // breaks all connections
            late.await("SELECT count() FROM system.zookeeper WHERE path = '/nodes'", "2");

            assertThat(late.ask("max_execution_time=1", "INSERT INTO t VALUES (7)")).contains("Code: 242", "DDL");
            late.run("INSERT INTO local VALUES (1)");
            assertThat(late.ask("max_execution_time=1&load_dry_run=1", "INSERT INTO t FORMAT Lenient\nk\n7\n"))
                    .contains("UInt8");
            catchUp();
            late.run("INSERT INTO t VALUES (7)");
            assertThat(late.ask("SELECT k FROM copy")).isEqualTo("7");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"01", "02"})
    void aQueryProvesThatItsTableIsNotReplaced(String otherShard) throws Exception {
        try (TestNode other = start("other", otherShard)) {
            other.run("CREATE TABLE t (k UInt8) ORDER BY k", "CREATE TABLE successor AS t",
                    "CREATE TABLE unconcerned AS t",
                    "CREATE TABLE everywhere AS t ENGINE = Distributed(default, default, t)");
            late.run("INSERT INTO successor VALUES (7)");
            miss(other, "EXCHANGE TABLES t AND successor");

            assertThat(late.ask("exactly_once=strict", "SELECT k FROM t")).contains("Code: 369", "replaces default.t");
            assertThat(late.ask("fallback_to_stale_replicas_for_distributed_queries=0", "SELECT k FROM everywhere"))
                    .contains("Code: 369", "replaces default.t");
            assertThat(late.ask("exactly_once=strict", "SELECT count() FROM unconcerned")).isEqualTo("0");

            catchUp();
            late.await("SELECT k FROM everywhere SETTINGS exactly_once = 'strict'", "7");
        }
    }

    /** The node has noticed nothing, as after a pause of its process. */
    @Test
    void anInsertProvesThatItsPlanIsCurrent() throws Exception {
        try (TestNode other = start("other", "01")) {
            List<String> sources = List.of("parts", "memory", "nothing");
            other.run("CREATE TABLE parts (k UInt8) ORDER BY k", "CREATE TABLE memory (k UInt8) ENGINE = Memory",
                    "CREATE TABLE nothing (k UInt8) ENGINE = Null", "CREATE TABLE copy AS parts",
                    "CREATE TABLE unconcerned AS parts");

            for (String source : sources) {
                miss(other, "CREATE MATERIALIZED VIEW " + source + "_mv TO copy AS SELECT k FROM " + source);
                late.run("INSERT INTO unconcerned VALUES (1)");
                assertThat(late.ask("max_execution_time=0.2", "INSERT INTO " + source + " VALUES (1)")).as(source)
                        .startsWith("Code: ");
                catchUp();
                late.run("INSERT INTO " + source + " VALUES (7)");
            }

            assertThat(late.ask("SELECT groupArray(k) FROM copy")).isEqualTo("[7,7,7]");
            assertThat(late.ask("SELECT groupArray(k) FROM parts")).isEqualTo("[7]");
        }
    }

    @Test
    void aQueryWrapsNoValueOfATypeThatItDoesNotKnowYet() throws Exception {
        try (TestNode other = start("other", "02")) {
            other.run("CREATE TABLE t (k UInt8, n UInt32) ORDER BY k", "INSERT INTO t VALUES (1, 1)");
            miss(other, "ALTER TABLE t MODIFY COLUMN n UInt64");
            assertThat(late.ask("SELECT max(n) FROM cluster(default, default.t)")).isEqualTo("1");

            other.run("INSERT INTO t VALUES (2, 5000000000)");

            assertThat(late.ask("SELECT max(n) FROM cluster(default, default.t)")).startsWith("Code: 70.");
        }
    }

    @Test
    void aDroppedTableTakesNoRows() throws Exception {
        try (TestNode other = start("other", "01")) {
            other.run("CREATE TABLE t (k UInt8) ORDER BY k");
            miss(other, "DROP TABLE t");

            assertThat(late.ask("max_execution_time=0.2", "INSERT INTO t VALUES (1)")).startsWith("Code: ");
            catchUp();
            other.run("UNDROP TABLE t");

            assertThat(late.ask("SELECT count() FROM t")).isEqualTo("0");
        }
    }

    @Test
    void aShardWithRowsOfAnUnknownTableDoesNotLeaveWithoutANotice() throws Exception {
        try (TestNode other = start("other", "02")) {
            miss(other, "CREATE TABLE t (k UInt8) ORDER BY k");
            other.await("SELECT count() FROM t", "0");
            other.run("INSERT INTO t VALUES (7)");
        }
        assertThat(late.ask("SYSTEM DROP REPLICA 'other'")).contains("Code: 999", "DDL log");
        catchUp();
        late.await("EXISTS TABLE t", "1");
        late.run("SYSTEM DROP REPLICA 'other'");
        late.await("SELECT count() FROM system.query_log WHERE toString(notices) LIKE '%its rows of default.t%'", "1");
    }

    /** The two views together connect a topic to the lake, which a check of either one alone does not see. */
    @Test
    void aClusterWithALakeLogsNoStatementThatWasCheckedWithoutTheOneBefore() throws Exception {
        try (TestNode other = start("other", "01")) {
            other.run("CREATE TABLE lake (k Int64) ENGINE = IcebergLocal('lake') SETTINGS iceberg_shared_directory = 1",
                    "CREATE TABLE middle (k Int64) ENGINE = Null",
                    "CREATE TABLE queue (k Int64) ENGINE = Kafka('127.0.0.1:1', 'topic', 'group', 'CSV')");
            miss(other, "CREATE MATERIALIZED VIEW second TO lake AS SELECT k FROM middle");
            assertThat(late.ask(WITHIN_A_SECOND, "CREATE MATERIALIZED VIEW first TO middle AS SELECT k FROM queue"))
                    .contains("Nothing was done");
        }
    }

    @Test
    void aViewIsNotLoggedByANodeThatHasMissedTheFirstLake() throws Exception {
        try (TestNode other = start("other", "01")) {
            other.run("CREATE TABLE middle (k Int64) ENGINE = Null",
                    "CREATE TABLE queue (k Int64) ENGINE = Kafka('127.0.0.1:1', 'topic', 'group', 'CSV')");
            miss(other,
                    "CREATE TABLE lake (k Int64) ENGINE = IcebergLocal('lake') SETTINGS iceberg_shared_directory = 1");

            assertThat(late.ask(WITHIN_A_SECOND, "CREATE MATERIALIZED VIEW first TO middle AS SELECT k FROM queue"))
                    .contains("Nothing was done");
        }
    }

    private TestNode start(String name, String shard) throws IOException, InterruptedException {
        TestNode node = TestNode.named(dir.resolve(name), name, zooKeeper.keys("/millrace") + """
                macros: {shard: '%s'}
                user_files_path: %s
                test: {failpoints: true}
                """.formatted(shard, Files.createDirectories(dir.resolve("files"))));
        LostZooKeeperIT.awaitReadiness(node, "Ok.");
        return node;
    }

    private void miss(TestNode other, String create) throws IOException, InterruptedException {
        AdminRun.of(late, "failpoint", "arm", DdlFailpoints.BEFORE_STORE + "=pause:120000").expect(0);
        assertThat(other.ask(WITHIN_A_SECOND, create)).startsWith("Code: 159.");
    }

    private void catchUp() {
        AdminRun.of(late, "failpoint", "disarm", DdlFailpoints.BEFORE_STORE).expect(0);
    }
}
