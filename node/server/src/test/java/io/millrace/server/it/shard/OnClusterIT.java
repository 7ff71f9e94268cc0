package io.millrace.server.it.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.AdminRun;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shard 01 has the nodes s1r1 and s1r2, shard 02 has s2r1. Each test leaves them all running. */
final class OnClusterIT {

    @TempDir
    private static Path dir;
    private static ShardedCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = ShardedCluster.of(dir, "test: {failpoints: true}\n", 2, 1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static TestNode one() {
        return cluster.node("s1r1");
    }

    private static TestNode two() {
        return cluster.node("s2r1");
    }

    /** Shard 01 gets the keys 1 and 2, shard 02 gets 3 and 4. */
    private static void create(String table) throws Exception {
        one().run("CREATE TABLE " + table + " (k UInt8, x UInt32) ENGINE = MergeTree PARTITION BY k % 2 ORDER BY k",
                "INSERT INTO " + table + " VALUES (1, 0), (2, 0)");
        two().run("INSERT INTO " + table + " VALUES (3, 0), (4, 0)");
    }

    private static void inBothShards(String... statements) throws Exception {
        for (String statement : statements) {
            assertThat(one().ask(statement)).as(statement)
                    .matches("s1r[12]\t\\d+\t0\t\t0\t0\t01\ns2r1\t\\d+\t0\t\t0\t0\t02");
        }
    }

    private static String ofBoth(String expression, String table) throws Exception {
        String select = "SELECT arraySort(groupArray(" + expression + ")) FROM " + table;
        return one().ask(select) + two().ask(select);
    }

    @Test
    void mutationsReachAllShardsWithTheSameTime() throws Exception {
        create("m");
        inBothShards("ALTER TABLE m ON CLUSTER default UPDATE x = x + 1 WHERE 1 SETTINGS mutations_sync = 1",
                "DELETE FROM m ON CLUSTER default WHERE k IN (SELECT max(k) FROM m)");
        assertThat(ofBoth("k * 10 + x", "m")).isEqualTo("[11][31]");

        inBothShards("ALTER TABLE m ON CLUSTER default UPDATE x = toUnixTimestamp64Micro(now64(6)) % 1000000000"
                + " + (SELECT rand() % 1000) WHERE 1 SETTINGS mutations_sync = 2");
        assertThat(two().ask("SELECT x FROM m")).isEqualTo(one().ask("SELECT x FROM m")).isNotEqualTo("1");

        inBothShards("TRUNCATE TABLE m ON CLUSTER default");
        assertThat(ofBoth("k", "m")).isEqualTo("[][]");
    }

    @Test
    void partitionCommandsAndMergesReachAllShards() throws Exception {
        create("p");
        one().run("CREATE TABLE p2 AS p");
        inBothShards("ALTER TABLE p ON CLUSTER default DETACH PARTITION 0");
        assertThat(ofBoth("k", "p")).isEqualTo("[1][3]");
        inBothShards("ALTER TABLE p ON CLUSTER default ATTACH PARTITION 0",
                "ALTER TABLE p ON CLUSTER default MOVE PARTITION 1 TO TABLE p2",
                "ALTER TABLE p2 ON CLUSTER default REPLACE PARTITION 0 FROM p, ATTACH PARTITION 0 FROM p",
                "ALTER TABLE p ON CLUSTER default FREEZE WITH NAME 'b'",
                "ALTER TABLE p ON CLUSTER default UNFREEZE WITH NAME 'b'");
        assertThat(ofBoth("k", "p") + ofBoth("k", "p2")).isEqualTo("[2][4][1,2,2][3,4,4]");
        inBothShards("OPTIMIZE TABLE p2 ON CLUSTER default FINAL DEDUPLICATE",
                "ALTER TABLE p2 ON CLUSTER default DROP PARTITION 1",
                "ALTER TABLE p2 ON CLUSTER default ADD INDEX i x TYPE minmax, MATERIALIZE INDEX i");
        assertThat(ofBoth("k", "p2")).isEqualTo("[2][4]");
    }

    @Test
    void aCloneHasTheRowsOfEachShard() throws Exception {
        create("original");
        one().run("CREATE TABLE cloned CLONE AS original");
        assertThat(ofBoth("k", "cloned")).isEqualTo("[1,2][3,4]");

        two().run("INSERT INTO original VALUES (5, 0)",
                "CREATE OR REPLACE TABLE cloned ON CLUSTER default CLONE AS original");
        assertThat(ofBoth("k", "cloned")).isEqualTo("[1,2][3,4,5]");
        assertThat(one().ask(
                "SELECT DISTINCT cluster, port > 0 FROM system.distributed_ddl_queue WHERE query LIKE '%original%'"))
                .isEqualTo("default\t1");

        one().run("CREATE USER cloner IDENTIFIED WITH no_password",
                "GRANT SELECT, CREATE TABLE, INSERT ON default.* TO cloner");
        assertThat(one().ask("user=cloner", "CREATE TABLE half CLONE AS original")).contains("Code: 497");
        assertThat(one().ask("EXISTS TABLE half")).isEqualTo("0");
        one().run("GRANT CLUSTER ON *.* TO cloner", "GRANT ALTER DELETE ON default.half TO cloner");
        assertThat(one().ask("user=cloner", "CREATE TABLE half CLONE AS original")).isEmpty();
        assertThat(ofBoth("k", "half")).isEqualTo("[1,2][3,4,5]");
    }

    @Test
    void shardsSearchByTheTokenizerOfTheIndex() throws Exception {
        one().run(
                "CREATE TABLE hosts (s String, INDEX i s TYPE text(tokenizer = array, preprocessor = lower(s))) ENGINE = MergeTree ORDER BY s",
                "CREATE TABLE all_hosts AS hosts ENGINE = Distributed(default, default, hosts)",
                "INSERT INTO hosts VALUES ('Web-7'), ('web-8')");
        two().run("INSERT INTO hosts VALUES ('WEB-7'), ('db-7')");

        for (String table : List.of("all_hosts", "cluster(default, default.hosts)")) {
            assertThat(one().ask("SELECT count(), uniqExact(_block_number, _block_offset) FROM " + table
                    + " WHERE hasAnyTokens(s, 'wEb-7')")).as(table).isEqualTo("2\t2");
        }
        assertThat(one().ask(
                "SELECT sum(cardinality) FROM cluster(default, mergeTreeTextIndex(default, hosts, i)) WHERE token = 'web-7'"))
                .isEqualTo("2");
    }

    @Test
    void aShardThatReturnsRunsWhatItMissedInOrderWithDdlAndBeforeNewRows() throws Exception {
        create("a");
        create("b");
        create("gone");
        create("kept");
        one().run("CREATE DICTIONARY whole (k UInt64, x UInt32) PRIMARY KEY k SOURCE(CLICKHOUSE(TABLE 'kept'))"
                + " LAYOUT(HASHED()) LIFETIME(0)");
        create("owned");
        one().run("CREATE USER leaver IDENTIFIED WITH no_password", "GRANT SELECT, ALTER DELETE ON owned TO leaver",
                "GRANT CLUSTER ON *.* TO leaver", "CREATE ROW POLICY odd ON owned USING k % 2 = 1 TO leaver");
        cluster.stop("s2r1");
        assertThat(one().ask("user=leaver", "DELETE FROM owned ON CLUSTER default WHERE k IN (SELECT k FROM owned)"))
                .doesNotContain("Code: ");
        one().run("DROP ROW POLICY odd ON owned", "DROP USER leaver");
        assertThat(one().ask("SELECT dictHas(whole, 3)")).as("no partial dictionary").contains("Code: ", "02");
        assertThat(one().ask("ALTER TABLE a ON CLUSTER default UPDATE x = x + 1 WHERE 1"))
                .contains("s2r1\t0\t\\N\tShard 02 is stopped, and will run the statement when it returns");
        one().run("ALTER TABLE a RENAME COLUMN x TO y", "ALTER TABLE a MODIFY COLUMN y String",
                "EXCHANGE TABLES a AND b",
                "TRUNCATE TABLE a ON CLUSTER default SETTINGS distributed_ddl_output_mode = 'none'",
                "TRUNCATE TABLE gone ON CLUSTER default SETTINGS distributed_ddl_output_mode = 'none'",
                "DROP TABLE gone SYNC", "CREATE TABLE gone (k UInt8) ENGINE = MergeTree ORDER BY k");
        assertThat(one().ask("ALTER TABLE b ON CLUSTER default DELETE WHERE k = 3 SETTINGS mutations_sync = 2"))
                .contains("Code: 341", "Shard 02 is stopped");
        assertThat(one().ask("ALTER TABLE owned ON CLUSTER default REPLACE PARTITION 1 FROM kept"))
                .contains("Nothing was changed", "Shard 02 is stopped");
        assertThat(one().ask("SYSTEM FLUSH LOGS ON CLUSTER default")).contains("Node s2r1 is stopped");

        cluster.start("s2r1").run("INSERT INTO a VALUES (5, 0)", "INSERT INTO gone VALUES (6)");
        two().await("SELECT count() FROM system.distributed_ddl_queue WHERE status != 'Finished'", "0");
        two().await("SELECT count() FROM system.mutations WHERE table = 'b' AND NOT is_done", "0");
        assertThat(ofBoth("k", "owned")).as("with the rights of that time").isEqualTo("[2][4]");
        assertThat(ofBoth("k", "a") + ofBoth("k", "gone")).isEqualTo("[][5][][6]");
        assertThat(ofBoth("toString(k) || y", "b")).isEqualTo("['11','21']['41']");
        assertThat(two().ask("SELECT command FROM system.mutations WHERE table = 'b'")).contains("MODIFY COLUMN");
    }

    @Test
    void aChangeThatIsInterruptedAfterItsCommitIsNotMadeAgain() throws Exception {
        create("e");
        create("e2");
        assertThat(cluster.admin("s2r1", "failpoint", "arm", "mutate.1.after=error").status()).isZero();
        inBothShards("ALTER TABLE e ON CLUSTER default UPDATE x = x + 1 WHERE 1 SETTINGS mutations_sync = 1");
        // The first is the check's.
        assertThat(cluster.admin("s2r1", "failpoint", "arm", "order.3.after=error@2").status()).isZero();
        inBothShards("ALTER TABLE e ON CLUSTER default ATTACH PARTITION 0 FROM e2, ATTACH PARTITION 1 FROM e2");
        assertThat(ofBoth("k * 10 + x", "e")).isEqualTo("[10,11,20,21][30,31,40,41]");
    }

    @Test
    void aFailureInOneShardIsReportedAndBlocksNothing() throws Exception {
        create("f");
        assertThat(one().ask("DELETE FROM f ON CLUSTER default WHERE throwIf(k = 4) OR k = 1"))
                .contains("Code: 395", "Nothing was changed", "Shard 02 has failed");
        assertThat(one().ask("SELECT shard FROM system.distributed_ddl_queue WHERE exception_code = 395"))
                .isEqualTo("02");
        assertThat(one()
                .ask("ALTER TABLE f ON CLUSTER default UPDATE x = throwIf(k = 4) WHERE 1 SETTINGS mutations_sync = 1"))
                .contains("Code: 341", "Shard 02 has failed", "Shard 01 has succeeded");
        inBothShards("KILL MUTATION ON CLUSTER default WHERE table = 'f'",
                "ALTER TABLE f ON CLUSTER default UPDATE x = 7 WHERE 1 SETTINGS mutations_sync = 1");
        assertThat(ofBoth("x", "f")).isEqualTo("[7,7][7,7]");
    }

    @Test
    void aStatementIsCheckedBeforeItIsLogged() throws Exception {
        create("c");
        assertThat(one().ask("ALTER TABLE c ON CLUSTER default UPDATE nope = 1 WHERE 1")).contains("Code: 16");
        assertThat(one().ask("ALTER TABLE c ON CLUSTER default DROP PART '1_0_0_0'")).contains("Code: 48", "PARTITION");
        assertThat(one().ask("readonly=1", "TRUNCATE TABLE c ON CLUSTER default")).contains("Code: 164");
        assertThat(one().ask("SELECT count() FROM system.distributed_ddl_queue WHERE query LIKE '% c ON %'"))
                .isEqualTo("0");
    }

    @Test
    void noShardChangesRowsUnlessAllAgree() throws Exception {
        create("day");
        one().run("CREATE TABLE fix AS day", "INSERT INTO fix VALUES (1, 1), (3, 1)");
        two().run("INSERT INTO day SELECT 4, rand(number) FROM numbers(1000)");
        String replace = "ALTER TABLE day ON CLUSTER default REPLACE PARTITION 1 FROM fix";
        for (String statement : List.of(replace,
                "ALTER TABLE day ON CLUSTER default DROP PARTITION 0 SETTINGS max_partition_size_to_drop = 3000",
                "TRUNCATE TABLE day ON CLUSTER default SETTINGS max_table_size_to_drop = 5000",
                "ALTER TABLE day ON CLUSTER default DELETE WHERE k > (SELECT 0 * intDiv(1, count()) FROM fix)")) {
            assertThat(one().ask(statement)).as(statement).contains("Nothing was changed", "Shard 02 has failed");
            assertThat(ofBoth("k * 10 + x", "day WHERE k < 4")).isEqualTo("[10,20][30]");
        }
        inBothShards(replace + " SETTINGS allow_replace_partition_from_empty_source = 1");
        assertThat(ofBoth("k * 10 + x", "day WHERE k < 4")).isEqualTo("[11,20,31][]");
    }

    @Test
    void everyShardChecksAChangeOfType() throws Exception {
        one().run("CREATE TABLE s (k UInt8, s String) ENGINE = MergeTree ORDER BY k", "INSERT INTO s VALUES (1, '1')");
        two().run("INSERT INTO s VALUES (2, 'two')");
        assertThat(one().ask("ALTER TABLE s MODIFY COLUMN s UInt8")).contains("Nothing was changed", "Shard 02");
        one().run("ALTER TABLE s MODIFY TTL toDateTime(k) WHERE k = 2", "ALTER TABLE s MODIFY COLUMN s UInt8");
        assertThat(ofBoth("s", "s")).isEqualTo("[1][]");
    }

    @Test
    void everyShardChecksWhatIsReplaced() throws Exception {
        one().run("CREATE TABLE big (k UInt8) ENGINE = MergeTree ORDER BY k",
                "CREATE TABLE twos (k UInt8) ENGINE = ReplicatedMergeTree('/all/twos', '{replica}') ORDER BY k",
                "INSERT INTO twos VALUES (2)");
        two().run("INSERT INTO big VALUES (1)");
        String populated = "CREATE OR REPLACE MATERIALIZED VIEW big ENGINE = Log POPULATE AS SELECT k FROM twos";
        for (String statement : List.of("DROP TABLE big", "CREATE OR REPLACE TABLE big (k UInt8) ENGINE = Log",
                "REPLACE TABLE big ENGINE = Log AS SELECT 2 AS k", "CREATE OR REPLACE VIEW big AS SELECT 2 AS k",
                populated)) {
            assertThat(one().ask("max_table_size_to_drop=1", statement)).as(statement)
                    .contains("Code: 359", "Shard 02");
        }
        assertThat(ofBoth("k", "big")).isEqualTo("[][1]");

        assertThat(one().ask("max_table_size_to_drop=1000000", populated)).isEmpty();
        assertThat(ofBoth("k", "big")).isEqualTo("[2][]");
    }

    @Test
    void aWaitForTheLogCanBeKilled() throws Exception {
        create("lagging");
        TestNode late = cluster.node("s1r2");
        late.run("SYSTEM SYNC REPLICA lagging");
        try {
            AdminRun armed = cluster.admin("s1r2", "failpoint", "arm", "follow.2.before=pause:60000");
            assertThat(armed.status()).as(armed.text()).isZero();
            one().run("INSERT INTO lagging VALUES (5, 0)");
            FutureTask<String> answer = new FutureTask<>(
                    () -> late.ask("query_id=sync", "SYSTEM SYNC REPLICA lagging"));
            Thread.ofVirtual().start(answer);
            late.await("SELECT count() FROM system.processes WHERE query_id = 'sync'", "1");
            late.ask("KILL QUERY WHERE query_id = 'sync'");
            assertThat(answer.get(20, TimeUnit.SECONDS)).contains("Code: 394");
        } finally {
            cluster.admin("s1r2", "failpoint", "disarm", "follow.2.before");
        }
    }

    @Test
    void aSyncDoesNotWaitForPartsThatComeAfterIt() throws Exception {
        one().run(
                "CREATE TABLE flowing (n UInt32) ENGINE = MergeTree ORDER BY n SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0");
        TestNode late = cluster.node("s1r2");
        cluster.admin("s1r2", "failpoint", "arm", "follow.3.before=pause:2000@every").expect(0);
        try {
            one().run("INSERT INTO flowing VALUES (0)");
            FutureTask<Long> sync = Traffic.inBackground(() -> {
                late.run("SYSTEM SYNC REPLICA flowing");
                return Long.parseLong(late.ask("SELECT count() FROM flowing WHERE n = 0"));
            });
            for (int n = 1; n < 200 && !sync.isDone(); n++) {
                one().run("INSERT INTO flowing VALUES (" + n + ")");
                Thread.sleep(300); // a new part comes during each fetch
            }

            assertThat(sync).succeedsWithin(Duration.ZERO).isEqualTo(1L);
        } finally {
            cluster.admin("s1r2", "failpoint", "disarm", "follow.3.before").expect(0);
        }
    }

    @Test
    void aTableThatIsOneLogIsChangedOnceAndSmallEnginesInEachShard() throws Exception {
        one().run(
                "CREATE TABLE w (k UInt8, x UInt8) ENGINE = ReplicatedMergeTree('/all/whole', '{replica}') ORDER BY k",
                "INSERT INTO w VALUES (1, 0)",
                "ALTER TABLE w ON CLUSTER default UPDATE x = x + 1 WHERE 1 SETTINGS mutations_sync = 2",
                "CREATE TABLE l (k UInt8) ENGINE = Log", "CREATE TABLE mem (k UInt8) ENGINE = Memory");
        assertThat(ofBoth("x", "w")).isEqualTo("[1][1]");
        two().run("INSERT INTO l VALUES (1)", "INSERT INTO mem VALUES (1)");
        inBothShards("TRUNCATE TABLE l ON CLUSTER default");
        assertThat(one().ask("TRUNCATE TABLE mem ON CLUSTER default").lines()).hasSize(3);
        assertThat(ofBoth("k", "l") + ofBoth("k", "mem")).isEqualTo("[][][][]");
    }

    @Test
    void allNodesHaveTheColumnsThatOneHasInferredAndEachItsOwnFile() throws Exception {
        one().run("INSERT INTO FUNCTION file('own.jsonl') SELECT 1 AS k", "CREATE TABLE own AS file('own.jsonl')");
        assertThat(two().ask("SELECT * FROM own")).contains("Code: 107");
        two().run("INSERT INTO own VALUES (2)");
        assertThat(ofBoth("k", "own")).isEqualTo("[1][2]");
        String ofAll = "SELECT sum(k) FROM clusterAllReplicas(default, own) SETTINGS engine_file_empty_if_not_exists = 1";
        assertThat(one().ask(ofAll)).isEqualToIgnoringNewLines("3");
        assertThat(one().ask("TRUNCATE TABLE own ON CLUSTER default").lines()).hasSize(3);
        assertThat(ofBoth("k", "own")).isEqualTo("[][]");
        two().run("INSERT INTO own VALUES (4)");
        assertThat(one().ask("SELECT sum(k) FROM clusterAllReplicas(default, file('own.jsonl', auto, 'k UInt8'))"))
                .isEqualToIgnoringNewLines("4");
        one().run("CREATE TABLE own_all AS own ENGINE = Distributed(default, currentDatabase(), own, rand())");
        assertThat(one().ask("INSERT INTO own_all VALUES (1)")).contains("Code: 48", "File table");
    }

    @Test
    void statementsForOneNodeGoToAllNodes() throws Exception {
        create("n");
        assertThat(one().ask("SYSTEM STOP MERGES ON CLUSTER default n").lines()).hasSize(3);
        assertThat(two().ask("OPTIMIZE TABLE n FINAL")).contains("Code: 236");
        assertThat(one().ask("SYSTEM START MERGES ON CLUSTER default n").lines()).hasSize(3);
        two().run("OPTIMIZE TABLE n FINAL");

        AtomicReference<String> answer = new AtomicReference<>();
        Thread slow = Thread.ofVirtual().start(() -> {
            try {
                answer.set(two().ask("query_id=slow",
                        "SELECT sleepEachRow(0.01) FROM system.numbers SETTINGS max_block_size = 1"));
            } catch (Exception e) {
                answer.set(e.toString());
            }
        });
        two().await("SELECT count() FROM system.processes WHERE query_id = 'slow'", "1");
        assertThat(one().ask("KILL QUERY ON CLUSTER default WHERE query_id = 'slow' SYNC"))
                .startsWith("finished\tslow")
                .endsWith("s2r1");
        slow.join();
        assertThat(answer.get()).contains("Code: 394");
    }

    @Test
    void aSubqueryOfADistributedTableIsComputedOnce() throws Exception {
        create("q");
        one().run("CREATE TABLE q_all AS q ENGINE = Distributed(default, default, q)");
        inBothShards("DELETE FROM q ON CLUSTER default WHERE k = (SELECT max(k) FROM q_all)");
        assertThat(ofBoth("k", "q")).isEqualTo("[1,2][3]");
        assertThat(one().ask("DELETE FROM q ON CLUSTER default WHERE k IN (SELECT k FROM q WHERE k IN q_all)"))
                .contains("Code: 48", "own table");
        assertThat(one().ask("ALTER TABLE q_all ON CLUSTER default DELETE WHERE 1"))
                .contains("Code: 48", "default.q with ON CLUSTER");
        one().run("TRUNCATE TABLE q_all ON CLUSTER default");
        assertThat(one().ask("SELECT count() FROM q_all")).isEqualTo("3");
    }

    @Test
    void aDictionaryHasTheRowsOfAllShards() throws Exception {
        create("d");
        one().run("CREATE VIEW d_view AS SELECT k, x FROM d",
                "CREATE MATERIALIZED VIEW d_inner ENGINE = MergeTree ORDER BY k AS SELECT k, x FROM d",
                "CREATE TABLE d_merge AS d ENGINE = Merge(default, '^d$')", "INSERT INTO d VALUES (5, 0)");
        Map<String, String> counts = Map.of("TABLE 'd'", "5", "TABLE 'd_view'", "5", "TABLE 'd_merge'", "5",
                "TABLE 'd_inner'", "1", "QUERY 'SELECT d.k AS k, x FROM d WHERE k > 1'", "4");
        for (Map.Entry<String, String> source : counts.entrySet()) {
            one().run("CREATE OR REPLACE DICTIONARY names (k UInt64, x UInt32) PRIMARY KEY k SOURCE(CLICKHOUSE("
                    + source.getKey() + ")) LAYOUT(HASHED()) LIFETIME(0)");
            assertThat(two().ask("SELECT countIf(dictHas(names, number)) FROM numbers(9)")).as(source.getKey())
                    .isEqualTo(source.getValue());
        }
        for (String layout : List.of("HASHED()) LIFETIME(0", "DIRECT()")) {
            one().run("CREATE OR REPLACE DICTIONARY names (k UInt64, x UInt32) PRIMARY KEY k SOURCE(CLICKHOUSE(QUERY"
                    + " 'SELECT 1 AS k, partitions AS x FROM kafkaTopics(absent)')) LAYOUT(" + layout + ")");
            assertThat(two().ask("SELECT dictHas(names, 1)")).as(layout).contains("Named collection absent");
        }
    }

    @Test
    void aLookupInATableThatOnlyOtherShardsHaveFilledIsRefused() throws Exception {
        one().run("CREATE TABLE j (k UInt8, v String) ENGINE = Join(ANY, LEFT, k)",
                "CREATE TABLE j_in (k UInt8) ENGINE = Null",
                "CREATE MATERIALIZED VIEW j_out ENGINE = Log AS SELECT joinGet(j, 'v', k) AS v FROM j_in",
                "INSERT INTO j VALUES (1, 'one')");
        assertThat(two().ask("INSERT INTO j_in VALUES (1)")).contains("Code: 48", "not in this node's shard 02");
        two().run("INSERT INTO j SELECT * FROM cluster(default, default.j)", "INSERT INTO j_in VALUES (1)");
        assertThat(two().ask("SELECT v FROM j_out")).isEqualTo("one");
    }

    @Test
    void aFillThatMissesShardsSaysSoAndReplacesNothing() throws Exception {
        create("o");
        for (String create : List.of("MATERIALIZED VIEW o2 ENGINE = Log POPULATE",
                "TABLE o2 ON CLUSTER default ENGINE = Log")) {
            assertThat(
                    one().send("", "CREATE " + create + " AS SELECT * FROM o").headers().allValues("X-Millrace-Notice"))
                    .first()
                    .asString()
                    .contains("this node's shard only");
            assertThat(ofBoth("k", "o2")).isEqualTo("[1,2][]");
            one().run("DROP TABLE o2");
        }
        assertThat(one().ask("CREATE OR REPLACE TABLE o ENGINE = Log AS SELECT * FROM o")).contains("Code: 48");
        one().run("CREATE TABLE o2 ON CLUSTER default ENGINE = Log AS SELECT * FROM cluster(default, default.o)");
        assertThat(ofBoth("k", "o2")).isEqualTo("[1,2,3,4][]");
    }

    @Test
    void aRefreshMakesNoRowTwice() throws Exception {
        create("r");
        one().run("CREATE TABLE r_all AS r ENGINE = Distributed(default, default, r)", "CREATE TABLE r_own AS r",
                "CREATE TABLE r_copy AS r", "CREATE TABLE r_once AS r", "CREATE TABLE r_more AS r",
                "CREATE TABLE r_once_all AS r ENGINE = Distributed(default, default, r_once)",
                "CREATE TABLE r_more_all AS r ENGINE = Distributed(default, default, r_more, k)");
        for (String view : List.of("TO r_own AS SELECT * FROM r", "TO r_copy AS SELECT * FROM r_all",
                "TO r_once AS SELECT * FROM r_all", "APPEND TO r_more_all AS SELECT * FROM r_all")) {
            one().run("CREATE MATERIALIZED VIEW r_view REFRESH EVERY 1 YEAR " + view);
            assertThat(one().ask("SYSTEM WAIT VIEW ON CLUSTER default r_view")).as(view).doesNotContain("Code");
            one().run("DROP VIEW r_view");
        }
        assertThat(one().ask("CREATE MATERIALIZED VIEW r_view REFRESH EVERY 1 YEAR TO r_more_all AS SELECT * FROM r"))
                .contains("Code: 48", "APPEND");
        assertThat(ofBoth("k", "r_own")).isEqualTo("[1,2][3,4]");
        assertThat(ofBoth("k", "r_copy")).isEqualTo("[1,2,3,4][1,2,3,4]");
        assertThat(ofBoth("k", "r_once")).isEqualTo("[1,2,3,4][]");
        assertThat(ofBoth("k", "r_more")).isEqualTo("[2,4][1,3]");
    }

    @Test
    void deadLettersAreReadAndReplayedInAllShards() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            one().run("CREATE TABLE topic (k UInt8) ENGINE = Kafka('127.0.0.1:" + silent.getLocalPort()
                    + "', 't', 'g', 'CSV') SETTINGS kafka_handle_error_mode = 'dead_letter_queue'");
            assertThat(one().ask("SELECT count() FROM cluster(default, system.dead_letter_queue)")).isEqualTo("0");
            assertThat(one().ask("SYSTEM REPLAY DEAD LETTERS ON CLUSTER default topic"))
                    .isEqualTo("0\t0\t\ts1r1\n0\t0\t\ts2r1");
            one().run("DROP TABLE topic");
        }
    }
}
