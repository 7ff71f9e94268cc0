package io.millrace.server.it.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Queries over two shards, of which the first has two replicas. Each test but the last leaves all running. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class DistributedReadsIT {
    private static final String ENDLESS = "SELECT sum(sleepEachRow(0.001)) FROM cluster(default, system.numbers)"
            + " SETTINGS max_block_size = 10";

    @TempDir
    private static Path dir;
    private static ShardedCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = ShardedCluster.of(dir, """
                users: {default: {password: ""}, reader: {password: r, profile: looks}}
                profiles: {looks: {readonly: 1, max_rows_to_read_leaf: 2}}
                """, 2, 1);
        first().run("CREATE TABLE t (n UInt32, s LowCardinality(String)) ENGINE = ReplacingMergeTree ORDER BY n",
                "CREATE TABLE d AS t ENGINE = Distributed(default, default, t, n)",
                "INSERT INTO t VALUES (0, 'a'), (2, 'a')");
        second().run("INSERT INTO t VALUES (1, 'b'), (3, 'b'), (5, 'b')");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static TestNode first() {
        return cluster.node("s1r1");
    }

    private static TestNode second() {
        return cluster.node("s2r1");
    }

    private static FutureTask<String> inBackground(Callable<String> query) {
        FutureTask<String> answer = new FutureTask<>(query);
        Thread.ofVirtual().start(answer);
        return answer;
    }

    @Test
    void everyNodeReadsAllShards() throws Exception {
        for (TestNode node : cluster.nodes()) {
            assertThat(node.ask("SELECT _shard_num, any(s), sum(n) FROM d FINAL GROUP BY 1 ORDER BY 1"))
                    .isEqualTo("1\ta\t2\n2\tb\t9");
            assertThat(node.ask("SELECT count(), uniqExact(_shard_num) FROM cluster(any, default.t)"))
                    .isEqualTo("5\t2");
        }
    }

    @Test
    void anAcknowledgedInsertIsSeenAtOnceOnTheOtherReplica() throws Exception {
        first().run("CREATE TABLE fresh (n UInt32) ENGINE = MergeTree ORDER BY n",
                "CREATE VIEW fresh_view AS SELECT n FROM fresh");
        for (int i = 1; i <= 6; i++) {
            first().run("INSERT INTO fresh VALUES (" + i + ")");
            String source = List.of("default.fresh", "default.fresh_view", "merge(default, '^fresh$')").get(i % 3);
            assertThat(cluster.node("s1r2").ask("SELECT count() FROM cluster(default, " + source + ")"))
                    .isEqualTo(String.valueOf(i));
        }
    }

    @Test
    void tablesThatLeadToADistributedOneGiveEachRowOnce() throws Exception {
        first().run("CREATE TABLE dd AS t ENGINE = Distributed(default, default, d)",
                "CREATE TABLE wide (n Int64, s String) ENGINE = Distributed(default, default, dd)",
                "CREATE TABLE buffer AS t ENGINE = Buffer(default, d, 1, 1, 1, 1, 1, 1, 1)",
                "CREATE TABLE merged AS t ENGINE = Merge(default, '^d$')",
                "CREATE TABLE nothing AS t ENGINE = Null",
                "CREATE MATERIALIZED VIEW mv TO d AS SELECT * FROM nothing",
                "CREATE VIEW v AS SELECT * FROM t",
                "CREATE TABLE over_view AS t ENGINE = Distributed(default, default, v)",
                "CREATE TABLE only_t AS t ENGINE = Merge(default, '^t$')",
                "CREATE TABLE over_merge AS t ENGINE = Distributed(default, default, only_t)");
        for (String table : List.of("dd", "wide FINAL", "buffer", "merged", "mv", "over_view", "over_merge FINAL",
                "cluster(default, default.d)", "cluster(default, default, t) FINAL", "remote('s2r1', default.d)")) {
            assertThat(first().ask("SELECT count(), sum(n) FROM " + table)).as(table).isEqualTo("5\t11");
        }
    }

    @Test
    void aTableWithOneLogIsReadOnce() throws Exception {
        first().run("CREATE TABLE whole (n UInt8) ENGINE = ReplicatedMergeTree('/all/whole', '{replica}') ORDER BY n",
                "CREATE TABLE over_whole AS whole ENGINE = Distributed(default, default, whole)",
                "INSERT INTO whole VALUES (1)");
        second().await("SELECT count() FROM whole", "1");
        assertThat(second().ask("SELECT count() FROM over_whole")).isEqualTo("1");
    }

    @Test
    void cyclesEnd() throws Exception {
        first().run("CREATE TABLE ping AS t ENGINE = Distributed(default, default, pong)",
                "CREATE VIEW pong AS SELECT * FROM t", "CREATE OR REPLACE VIEW pong AS SELECT * FROM ping");
        assertThat(first().ask("SELECT count() FROM ping")).containsPattern("Code: (306|581)");
    }

    @Test
    void allReplicasAnswerForThemselves() throws Exception {
        assertThat(
                second().ask("SELECT _shard_num, name FROM clusterAllReplicas(default, view(SELECT hostName() AS name))"
                        + " ORDER BY 1"))
                .isEqualTo("1\ts1r1\n2\ts1r2\n3\ts2r1");
        assertThat(second().ask(
                "SELECT uniqExact(hostName()) FROM clusterAllReplicas(default, merge(system, '^tables$')) WHERE name = 't'"))
                .isEqualTo("3");
    }

    @Test
    void remoteReachesOnlyNodesOfTheCluster() throws Exception {
        assertThat(first().ask("SELECT sum(n) FROM remote('127.0.0.1:" + second().httpPort() + "', default, t)"))
                .isEqualTo("9");
        assertThat(first().ask("SELECT sum(n) FROM remote('s1r{1|2},s2r1', 'default.t', 'default', 'hush', rand())"))
                .isEqualTo("11");
        assertThat(first().ask("SELECT count() FROM remote('s{1..2}r1')")).isEqualTo("2");
        assertThat(first().ask("SELECT count() FROM clusterAllReplicas(default, system.query_log)"
                + " WHERE query LIKE '%hu' || 'sh%'")).isEqualTo("0");
        assertThat(first().ask("SELECT * FROM remote('s2r1', default.t, 'other', '')")).contains("Code: 497");
        first().run("CREATE VIEW leak AS SELECT * FROM remote('s2r1', default.t, 'default', 'hush')");
        assertThat(first().ask("SHOW CREATE leak")).contains("[HIDDEN]").doesNotContain("hush");
        assertThat(first().ask("SELECT * FROM remoteSecure('s2r1', default.t)")).contains("Code: 344", "TLS");
        assertThat(first().ask("INSERT INTO FUNCTION remote('s2r1', default.t) VALUES (7, 'x')")).contains("Code: 48");
        try (ServerSocket foreign = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(first().ask("SELECT * FROM remote('127.0.0.1:" + foreign.getLocalPort() + "', default.t)"))
                    .contains("Code: 491", "s1r1", "s2r1");
            foreign.setSoTimeout(1);
            assertThatThrownBy(foreign::accept).isInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void limitsErrorsAndTheLogSpanShards() throws Exception {
        assertThat(first().ask("SELECT sum(n) FROM d SETTINGS max_rows_to_read = 4")).contains("Code: 158");
        assertThat(first().ask("SELECT sum(n) FROM d SETTINGS max_rows_to_read_leaf = 4")).isEqualTo("11");
        first().run("CREATE VIEW failing AS SELECT throwIf(n = 5) AS x FROM t");
        assertThat(first().ask("SELECT * FROM cluster(default, default.failing)"))
                .contains("Code: 395", "node s2r1");
        assertThat(
                first().ask("query_id=whole", "SELECT sum(n) FROM d SETTINGS max_concurrent_queries_for_all_users = 1"))
                .isEqualTo("11");
        assertThat(first().ask("SELECT is_initial_query, read_rows, initial_user"
                + " FROM clusterAllReplicas(default, system.query_log)"
                + " WHERE initial_query_id = 'whole' AND type = 'QueryFinish' ORDER BY 1, 2"))
                .isEqualTo("0\t2\tdefault\n0\t3\tdefault\n1\t5\tdefault");
    }

    @Test
    void shardsReadAsTheAskersUserInItsZone() throws Exception {
        String reader = "user=reader&password=r";
        assertThat(first().ask(reader + "&session_timezone=Asia/Tokyo", "SELECT * FROM remote('s2r1',"
                + " view(SELECT currentUser() AS u, toHour(toDateTime(0)) AS h, getSetting('readonly') AS r))"))
                .isEqualTo("reader\t9\t1");
        assertThat(first().ask(reader, "SELECT sum(n) FROM d SETTINGS max_rows_to_read_leaf = 0")).contains("Code: 158",
                "node s2r1");
    }

    @Test
    void shardsAreSkippedOnlyWhileEveryRowIsInItsPlace() throws Exception {
        String skipping = "optimize_skip_unused_shards=1";
        String forced = skipping + "&force_optimize_skip_unused_shards=1";
        String query = "SELECT count() FROM by_key WHERE n IN (1, 3) AND s = '0'";
        first().run("CREATE TABLE placed AS t ENGINE = MergeTree ORDER BY n",
                "CREATE TABLE by_key AS t ENGINE = Distributed(default, default, placed, n + length(s) * 2)",
                "INSERT INTO by_key SELECT number, '0' FROM numbers(10)");
        assertThat(first().ask(forced + "&query_id=skipping", query)).isEqualTo("2");
        assertThat(first().ask("SELECT hostName() FROM clusterAllReplicas(default, system.query_log)"
                + " WHERE initial_query_id = 'skipping' AND NOT is_initial_query AND type = 2")).isEqualTo("s2r1");
        assertThat(first().ask(forced, "SELECT count() FROM by_key WHERE n = 1")).contains("Code: 507",
                "does not bind");
        cluster.node("s1r2").run("INSERT INTO placed VALUES (1, '0')");
        assertThat(second().ask(skipping, query)).isEqualTo("3");
        assertThat(second().ask(forced, query)).contains("Code: 507", "rebalance");
    }

    @Test
    void onlyAKeyOfFloatsKeepsShardsFromBeingSkipped() throws Exception {
        String forced = "optimize_skip_unused_shards=1&force_optimize_skip_unused_shards=1";
        first().run("CREATE TABLE kinds (k Enum8('Float' = 1, 'Text' = 2)) ENGINE = MergeTree ORDER BY k",
                "CREATE TABLE by_kind AS kinds ENGINE = Distributed(default, default, kinds, cityHash64(k))",
                "INSERT INTO by_kind VALUES ('Float'), ('Text')",
                "CREATE TABLE floats (f Float64) ENGINE = MergeTree ORDER BY f",
                "CREATE TABLE by_float AS floats ENGINE = Distributed(default, default, floats, cityHash64(f))",
                "INSERT INTO by_float VALUES (0)");

        assertThat(first().ask(forced, "SELECT count() FROM by_kind WHERE k = 'Text'")).isEqualTo("1");
        assertThat(first().ask(forced, "SELECT count() FROM by_float WHERE f = 0")).contains("Code: 507");
    }

    @Test
    void eachRowIsSeenOnceWhileRowsMove() throws Exception {
        first().run("CREATE TABLE moving (n UInt32) ENGINE = MergeTree ORDER BY n",
                "INSERT INTO moving SELECT number FROM numbers(1000)",
                "CREATE TABLE all_moving AS moving ENGINE = Distributed(default, default, moving, n)");
        FutureTask<String> rebalance = inBackground(
                () -> cluster.admin("s1r1", "rebalance", "start", "--table", "default.moving").text());
        do {
            for (TestNode node : cluster.nodes()) {
                assertThat(node.ask("SELECT count() FROM all_moving")).isEqualTo("1000");
                assertThat(node.ask("SELECT sum(n) FROM all_moving")).isEqualTo("499500");
            }
        } while (!rebalance.isDone());
        assertThat(first().ask("SELECT uniqExact(_shard_num) FROM all_moving")).as(rebalance.get()).isEqualTo("2");
    }

    @Test
    void aKilledQueryEndsOnTheShards() throws Exception {
        String fragments = "SELECT count() FROM system.processes WHERE initial_query_id = 'endless'";
        FutureTask<String> answer = inBackground(() -> first().ask("query_id=endless", ENDLESS));
        second().await(fragments, "1");
        assertThat(first().ask("KILL QUERY WHERE query_id = 'endless' SYNC")).startsWith("finished");
        assertThat(answer.get()).contains("Code: 394");
        second().await(fragments, "0");
        first().await(fragments, "0");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void withoutZooKeeperAnAnswerSaysThatItMayBeStale() throws Exception {
        first().run("CREATE TABLE long ENGINE = MergeTree ORDER BY n AS SELECT number AS n FROM numbers(20000)",
                "CREATE MATERIALIZED VIEW long_mv ENGINE = MergeTree ORDER BY n AS SELECT n FROM long",
                "REPROCESS VIEW long_mv PARTITION ALL SETTINGS wait_for_job = 0, max_job_rows_per_second = 1");
        cluster.zooKeeper().close();
        for (int i = 0; i < 2; i++) { // the first may come before the nodes have noticed
            assertNotice(second().send("", "SELECT count() FROM d"), "5", "ZooKeeper");
        }
        assertThat(second().ask("fallback_to_stale_replicas_for_distributed_queries=0", "SELECT count() FROM d"))
                .contains("Code: 369", "ZooKeeper");
        assertThat(second().ask("SELECT count() FROM clusterAllReplicas(default, system.one)")).isEqualTo("3");
        assertThat(first().ask("SELECT count() FROM cluster(default, default.long_mv)"))
                .as("no replica knows whether the swap has come")
                .contains("Code: 369", "would count twice");
    }

    @Test
    void aShardThatIsAwayOrStaleIsNeverLeftOutSilently() throws Exception {
        first().run("CREATE TABLE late (n UInt32) ENGINE = MergeTree ORDER BY n",
                "CREATE TABLE all_late AS late ENGINE = Distributed(default, default, late)",
                "CREATE TABLE lenient AS t ENGINE = Distributed(default, default, t) SETTINGS skip_unavailable_shards = 1",
                "CREATE TABLE copy AS late ENGINE = Memory", "INSERT INTO late VALUES (0)");
        cluster.node("s1r2").await("SELECT (SELECT count() FROM t) + count() FROM late", "3");
        cluster.stop("s1r2");
        assertThat(second().ask("SELECT count() FROM d")).isEqualTo("5");
        assertThat(second().ask("SELECT count() FROM clusterAllReplicas(default, system.one)")).contains("Code: 279",
                "s1r2");
        first().run("INSERT INTO late VALUES (1), (2)");
        cluster.stop("s1r1");

        assertThat(second().ask("SELECT count() FROM d")).contains("Code: 279", "shard 01", "s1r1", "s1r2");
        assertThat(second().ask("SELECT count() FROM d WHERE _shard_num = 2")).isEqualTo("3");
        assertNotice(second().send("query_id=partial", "SELECT count() FROM d SETTINGS skip_unavailable_shards = 1"),
                "3",
                "shard 01");
        assertNotice(second().send("", "SELECT count() FROM lenient"), "3", "shard 01");
        assertThat(second().ask("SELECT notices FROM system.query_log WHERE query_id = 'partial' AND type = 2"))
                .contains("shard 01");
        assertThat(second().ask("INSERT INTO copy SELECT n FROM lenient")).contains("Code: 279", "stored");

        cluster.start("s1r2");
        String impatient = "max_replica_delay_for_distributed_queries=1";
        assertNotice(second().send(impatient, "SELECT count() FROM all_late"), "1", "lacks up to 2 rows");
        assertThat(second().ask(impatient + "&fallback_to_stale_replicas_for_distributed_queries=0",
                "SELECT count() FROM all_late")).contains("Code: 369", "s1r2");
        assertThat(second().ask(impatient, "INSERT INTO copy SELECT * FROM all_late")).contains("Code: 369", "stored");
        assertThat(second().ask("SELECT sum(slowdowns_count) > 0 FROM system.clusters")).isEqualTo("1");
        cluster.start("s1r1");
        assertThat(second().ask("SELECT count() FROM all_late")).isEqualTo("3");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStaleReplicaDoesNotShowARowThatReprocessHasPutIntoAnotherShard(boolean isMerged) throws Exception {
        first().run("DROP TABLE IF EXISTS clean_mv, clean, raw");
        first().run("CREATE TABLE raw ENGINE = MergeTree ORDER BY n AS SELECT 1 AS n", "CREATE TABLE clean AS raw",
                "INSERT INTO clean VALUES (1), (2)");
        second().run("INSERT INTO raw VALUES (2)", "CREATE MATERIALIZED VIEW clean_mv TO clean AS SELECT n FROM raw");
        cluster.node("s1r2").await("SELECT count() FROM clean", "2");
        cluster.stop("s1r2");
        first().run("REPROCESS VIEW clean_mv PARTITION ALL");
        if (isMerged) {
            first().run("INSERT INTO clean VALUES (0)", "OPTIMIZE TABLE clean FINAL");
        }
        String rows = "SELECT n, _shard_num FROM cluster(default, default.clean) WHERE n > 0 ORDER BY n";

        cluster.stop("s1r1");
        cluster.start("s1r2");
        String withoutNewPart = second().ask("max_replica_delay_for_distributed_queries=1", rows);
        cluster.start("s1r1");

        assertThat(withoutNewPart).contains("Code: 369", "would count twice");
        second().await(rows, "1\t1\n2\t2");
    }

    private static void assertNotice(HttpResponse<String> response, String answer, String notice) {
        assertThat(response.body().strip()).isEqualTo(answer);
        assertThat(response.headers().allValues("X-Millrace-Notice")).anyMatch(text -> text.contains(notice));
    }
}
