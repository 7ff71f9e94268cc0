package io.millrace.server.it.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** REBUILD TABLE on two shards. {@code JobCellsIT} kills its nodes. */
final class RebuildTableIT {
    private static final String SLOW = " SETTINGS wait_for_job = 0, max_job_rows_per_second = 1";

    @TempDir
    private static Path dir;
    private static ShardedCluster cluster;

    private static TestNode one() {
        return cluster.node("s1r1");
    }

    private static TestNode two() {
        return cluster.node("s2r1");
    }

    /** Of both shards together. */
    private static String all(String columns, String table) {
        return "SELECT " + columns + " FROM cluster(default, default." + table.replaceFirst("( |$)", ")$1");
    }

    private static String job(String columns, String table) {
        return "SELECT " + columns + " FROM system.jobs WHERE table = '" + table
                + "' ORDER BY status = 'running' DESC, start_time DESC LIMIT 1";
    }

    @BeforeAll
    static void start() throws Exception {
        cluster = ShardedCluster.of(dir, "test: {failpoints: true}\n", 2, 1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static String keyOf(String table) throws Exception {
        return two().ask("SELECT sorting_key FROM system.tables WHERE name = '" + table + "'");
    }

    @Test
    void noRowIsMissedOrDoubledWhileAllNodesInsertAndRead() throws Exception {
        String view = "CREATE MATERIALIZED VIEW %s ENGINE = %s ORDER BY (writer, key) AS SELECT writer, key, %s";
        one().run(
                "CREATE TABLE busy " + Traffic.COLUMNS
                        + " ENGINE = MergeTree PARTITION BY key % 3 ORDER BY (key, step)",
                view.formatted("sums", "SummingMergeTree", "count() AS c FROM busy GROUP BY ALL"),
                view.formatted("states", "AggregatingMergeTree",
                        "sumState(toUInt64(step)) AS s FROM busy GROUP BY ALL"),
                view.formatted("latest", "ReplacingMergeTree", "step FROM busy"),
                view.formatted("signed", "CollapsingMergeTree(sign)",
                        "toInt64(step + least(sign, 0)) AS s, sign FROM busy ARRAY JOIN [-1, 1]::Array(Int8) AS sign WHERE s >= 0"));
        List<Long> steps;
        try (Traffic traffic = new Traffic(cluster.nodes(), "busy", "busy")) {
            two().await("SELECT count() > 60 FROM busy", "1");
            one().run("REBUILD TABLE busy MODIFY COLUMN step UInt64 PARTITION BY writer ORDER BY (step, key)");
            two().run("REBUILD TABLE busy ROLLBACK",
                    "REBUILD TABLE busy ORDER BY step SETTINGS keep_former_table_seconds = 0");
            for (String table : List.of("sums", "states", "latest", "signed")) {
                one().run("REBUILD TABLE " + table + " ORDER BY (key, writer)");
            }
            one().run("REBUILD TABLE latest COMMIT");
            steps = traffic.finish();
        }

        assertThat(keyOf("busy")).isEqualTo("step");
        for (int writer = 0; writer < steps.size(); writer++) {
            long count = steps.get(writer);
            String own = " WHERE writer = " + writer;
            one().await(all("count(), uniqExact(key, step)", "busy" + own), 6 * count + "\t" + 6 * count);
            one().await(all("sum(c)", "sums" + own), Long.toString(6 * count));
            one().await(all("sumMerge(s)", "states" + own), Long.toString(3 * count * (count - 1)));
            one().await(all("count(), min(step)", "latest FINAL" + own), "6\t" + (count - 1));
            one().await(all("count(), min(s)", "signed FINAL" + own), "6\t" + (count - 1));
        }
    }

    @Test
    void storedValuesMarkersHashesAndThePlacementFollow() throws Exception {
        one().run(
                "CREATE TABLE kept (k UInt32, v UInt32, gone UInt8, luck UInt64 MATERIALIZED rand64(), INDEX i v TYPE minmax)"
                        + " ENGINE = ReplicatedReplacingMergeTree('/t/{shard}/{table}', '{replica}', v, gone) ORDER BY k COMMENT 'mine'",
                "CREATE TABLE kept_all (k UInt32, v UInt32, gone UInt8) ENGINE = Distributed(default, default, kept, k)",
                "CREATE MATERIALIZED VIEW kept_count ENGINE = ReplicatedSummingMergeTree ORDER BY tuple() POPULATE AS SELECT count() AS c FROM kept");
        String[] inserts = {
            "INSERT INTO kept_all SELECT number, 1, 0 FROM numbers(10) SETTINGS insert_deduplication_token = 'a'",
            "INSERT INTO kept_all VALUES (3, 2, 1)"};
        one().run(inserts);
        String luck = all("sum(luck)", "kept FINAL");
        String before = one().ask(luck);

        one().run("REBUILD TABLE kept PARTITION BY k % 2 ORDER BY (k % 5, k)");
        two().run(inserts);
        two().run("INSERT INTO kept_all VALUES (3, 0, 0)");

        assertThat(one().ask(luck)).isEqualTo(before);
        one().await(all("sum(c)", "kept_count"), "12");
        assertThat(two().ask("SHOW CREATE kept")).contains("/rebuilt/{uuid}/t/{shard}/kept", "INDEX i", "mine");
        assertThat(cluster.znodes()
                .read("/cluster/placements/" + one().ask("SELECT uuid FROM system.tables WHERE name = 'kept'")))
                .isPresent();
        assertThat(one().ask("REBUILD TABLE kept ORDER BY k")).contains("Code: 630",
                "REBUILD TABLE default.kept COMMIT");
        assertThat(one().ask("DELETE FROM kept WHERE k = 1")).contains("Code: 630", "can be rolled back");

        one().run("ALTER TABLE kept ADD COLUMN s String", "INSERT INTO kept (k, v, s) VALUES (20, 1, 'new')",
                "REBUILD TABLE kept ROLLBACK");
        one().run("INSERT INTO kept (k, v, s) VALUES (20, 1, 'new')");
        assertThat(keyOf("kept")).isEqualTo("k");
        assertThat(one().ask("SELECT s FROM kept WHERE k = 20")).isEqualTo("new");
        assertThat(two().ask("SELECT warning FROM system.jobs WHERE table = 'kept' AND warning != ''"))
                .isEqualTo("The rebuild was rolled back.");
        assertThat(two().ask("SELECT status, is_rolled_back FROM system.jobs WHERE table = 'kept'"))
                .isEqualTo("done\t1");
        assertThat(one().ask("REBUILD TABLE kept ROLLBACK")).contains("has no former table");
        assertThat(one().ask("REBUILD TABLE kept MODIFY COLUMN k UInt64")).contains("Code: 36", "are placed by k");
    }

    @Test
    void aResultThatDiffersIsRefusedAndLeavesNothing() throws Exception {
        one().run("CREATE TABLE narrow (a UInt32, b UInt32) ENGINE = ReplacingMergeTree ORDER BY (a, b)",
                "INSERT INTO narrow VALUES (1, 1), (1, 4000000000)");
        List<String> logs = cluster.znodes().children("/tables");

        assertThat(one().ask("REBUILD TABLE narrow ORDER BY a")).contains("Code: 117", "default.narrow is not rebuilt",
                "the number of rows is 2, and would be 1");
        assertThat(one().ask("REBUILD TABLE narrow MODIFY COLUMN b Int32")).contains("Code: 117",
                "4000000000, which would become -294967296");
        assertThat(one().ask("REBUILD TABLE narrow ORDER BY c")).contains("Code: 47");
        assertThat(one().ask("REBUILD TABLE narrow ENGINE = Memory")).contains("Code: 48");
        assertThat(one().ask("REBUILD TABLE narrow ORDER BY rand()")).contains("deterministic");
        assertThat(one().ask("REBUILD TABLE narrow")).contains("needs a change");
        assertThat(keyOf("narrow")).isEqualTo("a, b");
        one().await("SELECT countIf(name NOT IN ['" + String.join("', '", logs)
                + "'] AND numChildren > 0) FROM system.zookeeper WHERE path = '/tables'", "0");

        one().run("REBUILD TABLE narrow ORDER BY a SETTINGS compare_before_swap = 0");
        assertThat(one().ask("SELECT b FROM narrow FINAL")).isEqualTo("4000000000");
    }

    @Test
    void detachedPartsOfAnyShardStopARebuild() throws Exception {
        one().run("CREATE TABLE parked (k UInt32) ENGINE = MergeTree PARTITION BY k ORDER BY k");
        two().run("INSERT INTO parked VALUES (1), (2)", "ALTER TABLE parked DETACH PARTITION 1");

        for (String prefix : List.of("EXPLAIN ", "")) {
            assertThat(one().ask(prefix + "REBUILD TABLE parked ORDER BY (k % 2, k)")).contains("Code: 630",
                    "has detached parts", "on node s2r1");
        }
        two().run("ALTER TABLE parked ATTACH PARTITION 1");
        one().run("REBUILD TABLE parked ORDER BY (k % 2, k)");
        assertThat(two().ask("SELECT sum(k) FROM parked")).isEqualTo("3");
        assertThat(two().ask(job("is_rolled_back", "parked"))).isEqualTo("0");
    }

    @Test
    void anExchangeThatStopsWritesThroughADistributedTableSaysSo() throws Exception {
        String columns = " (k UInt32, v UInt32) ENGINE = ReplacingMergeTree ORDER BY k";
        one().run("CREATE TABLE live" + columns, "CREATE TABLE copied" + columns, "CREATE TABLE unused" + columns,
                "CREATE TABLE live_all AS live ENGINE = Distributed(default, default, live, k)",
                "INSERT INTO live_all SELECT number, 1 FROM numbers(10)", "INSERT INTO copied SELECT * FROM live");
        two().run("INSERT INTO copied SELECT * FROM live");

        assertThat(one().send("", "EXCHANGE TABLES live AND copied").headers().allValues("X-Millrace-Notice"))
                .singleElement()
                .asString()
                .contains("Writes through default.live_all now fail", "REBUILD TABLE");
        assertThat(one().ask("INSERT INTO live_all VALUES (1, 2)")).contains("were not placed by", "REBUILD TABLE");
        for (String other : List.of("copied", "unused")) {
            assertThat(one().send("", "EXCHANGE TABLES live AND " + other).headers().allValues("X-Millrace-Notice"))
                    .isEmpty();
            one().run("INSERT INTO live_all VALUES (1, 2)");
        }
    }

    @Test
    void aValueThatTheFormerTableCannotHoldEndsOnlyTheRollback() throws Exception {
        one().run("CREATE TABLE wide (n UInt32) ENGINE = MergeTree ORDER BY n", "CREATE TABLE texts AS wide",
                "REBUILD TABLE wide MODIFY COLUMN n UInt64", "REBUILD TABLE texts MODIFY COLUMN n String");

        two().run("INSERT INTO wide VALUES (5000000000)", "INSERT INTO texts VALUES ('abc')");

        for (String table : List.of("wide", "texts")) {
            assertThat(one().ask("REBUILD TABLE " + table + " ROLLBACK")).containsAnyOf("cannot be brought back",
                    "has no former table");
        }
        assertThat(two().ask("SELECT * FROM wide, texts")).isEqualTo("5000000000\tabc");
    }

    @Test
    void aViewCanBeMadeForATableThatFeedsItsFormerOne() throws Exception {
        one().run("CREATE TABLE fed_late (n UInt64) ENGINE = MergeTree ORDER BY n",
                "CREATE TABLE feeder (n UInt64) ENGINE = Null",
                "REBUILD TABLE fed_late ORDER BY tuple()",
                "CREATE MATERIALIZED VIEW feeder_mv TO fed_late AS SELECT n FROM feeder",
                "INSERT INTO feeder VALUES (1)", "REBUILD TABLE fed_late ROLLBACK");

        assertThat(one().ask("SELECT n FROM fed_late")).isEqualTo("1");
    }

    @Test
    void theFormerTableDropsTheRepeatsThatTheNewOneDrops() throws Exception {
        one().run("CREATE TABLE twice (n UInt8) ENGINE = MergeTree ORDER BY n");
        String former = one().ask("SELECT uuid FROM system.tables WHERE name = 'twice'");
        one().run("REBUILD TABLE twice ENGINE = ReplicatedMergeTree");
        for (int i = 0; i < 2; i++) {
            assertThat(two().ask(
                    "async_insert=1&wait_for_async_insert=0&async_insert_deduplicate=1&async_insert_use_adaptive_busy_timeout=0&async_insert_busy_timeout_max_ms=60000",
                    "INSERT INTO twice VALUES (1)")).isEmpty();
        }
        two().run("SYSTEM FLUSH ASYNC INSERT QUEUE");

        assertThat(one().ask("CREATE TABLE thief UUID '" + former + "' (n UInt8) ENGINE = Memory"))
                .contains("Another table has the UUID");
        assertThat(two().ask("SELECT count() FROM twice")).isEqualTo("1");
        two().run("REBUILD TABLE twice ROLLBACK");
        assertThat(two().ask("SELECT count() FROM twice")).isEqualTo("1");
    }

    @Test
    void aRunningRebuildRefusesChangesAndEndsWithACancelOrADrop() throws Exception {
        one().run("CREATE TABLE held (n UInt64, m UInt64) ENGINE = MergeTree ORDER BY n", "CREATE TABLE other AS held",
                "INSERT INTO held SELECT number, 1 FROM numbers(20000)");
        assertThat(two().ask("EXPLAIN REBUILD TABLE held ORDER BY m")).contains("Reads: default.held, 20000 rows in",
                "ORDER BY m", "Free on this node");
        one().run("REBUILD TABLE held ORDER BY m" + SLOW);

        two().await(job("kind, status, stage, read_rows", "held"), "rebuild\trunning\treading\t8192");
        for (String statement : List.of("DETACH TABLE held", "RENAME TABLE held TO moved", "TRUNCATE TABLE held",
                "DELETE FROM held WHERE 1",
                "ALTER TABLE held DROP COLUMN m", "ALTER TABLE held MODIFY TTL toDate(n)",
                "ALTER TABLE other MOVE PARTITION tuple() TO TABLE held", "REBUILD TABLE held ORDER BY (m, n)",
                "CREATE MATERIALIZED VIEW held_mv TO other POPULATE AS SELECT * FROM held",
                "CREATE MATERIALIZED VIEW held_mv REFRESH EVERY 1 YEAR TO held AS SELECT * FROM other")) {
            assertThat(two().ask(statement)).as(statement).contains("Code: 630", "while a job uses it", "CANCEL JOB");
        }
        assertThat(one().ask("SYSTEM START SHARD REBALANCE TABLE held SETTINGS dry_run = 1"))
                .contains("a REBUILD or REPROCESS uses default.held");
        assertThat(one().ask("BACKUP TABLE held TO File('held')")).contains("BACKUP_CREATED");
        assertThat(one().ask("SELECT sum(rows) FROM system.parts WHERE table = 'held' AND active")).isEqualTo("20000");

        two().run("CANCEL JOB '" + one().ask(job("id", "held")) + "'");
        assertThat(one().ask(job("status", "held"))).isEqualTo("cancelled");
        one().run("ALTER TABLE held DROP COLUMN m", "REBUILD TABLE held ORDER BY n % 7" + SLOW, "DROP TABLE held");
        one().await("SELECT countIf(status = 'cancelled') FROM system.jobs WHERE table = 'held'", "2");
        one().run("UNDROP TABLE held", "TRUNCATE TABLE held");
        assertThat(one().ask("CANCEL JOB 'x'")).contains("There is no job 'x'");
    }

    @Test
    void aReplicaThatWasDownAnswersOnlyWithAllRows() throws Exception {
        one().run("CREATE TABLE late (n UInt64) ENGINE = MergeTree ORDER BY n",
                "INSERT INTO late SELECT number FROM numbers(24000)",
                "REBUILD TABLE late ORDER BY n % 3 SETTINGS wait_for_job = 0, max_job_rows_per_second = 8000");
        one().await(job("read_rows > 0", "late"), "1");
        cluster.stop("s1r2");
        one().run("ALTER TABLE late ADD COLUMN s String", "INSERT INTO late VALUES (24000, 'new')");
        one().await(job("status", "late"), "done");
        TestNode back = cluster.start("s1r2");

        back.await("SELECT sorting_key FROM system.tables WHERE name = 'late'", "n % 3");
        assertThat(back.ask("SELECT count(), max(s) FROM late")).isEqualTo("24001\tnew");
    }

    @Test
    void anInsertThatBeganBeforeTheSwapGoesOnInTheNewTable() throws Exception {
        one().run("CREATE TABLE slow (n UInt32) ENGINE = MergeTree ORDER BY n");
        PipedOutputStream rows = new PipedOutputStream();
        PipedInputStream body = new PipedInputStream(rows);
        var answer = two().client()
                .sendAsync(two().request(
                        "max_insert_block_size=1&min_insert_block_size_rows=1&query=INSERT+INTO+slow+FORMAT+CSV")
                        .POST(HttpRequest.BodyPublishers.ofInputStream(() -> body))
                        .build(), HttpResponse.BodyHandlers.ofString());
        long sent = 0;
        try (rows) {
            for (String statement : List.of("REBUILD TABLE slow MODIFY COLUMN n UInt64", "REBUILD TABLE slow COMMIT",
                    "REBUILD TABLE slow ORDER BY n % 2;REBUILD TABLE slow COMMIT")) {
                // The node reads ahead, so the rows are padded.
                for (String before = two().ask("SELECT count() FROM slow"); two().ask("SELECT count() FROM slow")
                        .equals(before);) {
                    rows.write((sent++ + " ".repeat(200_000) + "\n").getBytes(StandardCharsets.UTF_8));
                }
                one().run(statement.split(";", -1));
            }
            rows.write((sent++ + "\n").getBytes(StandardCharsets.UTF_8));
        }

        assertThat(answer.get().body()).isEmpty();
        assertThat(two().ask("SELECT count(), uniqExact(n) FROM slow")).isEqualTo(sent + "\t" + sent);
    }

    @Test
    void rightsAreNeededAndPoliciesFollow() throws Exception {
        one().run("CREATE TABLE guarded (n UInt8) ENGINE = MergeTree ORDER BY n", "INSERT INTO guarded VALUES (1), (2)",
                "CREATE USER ann", "GRANT SELECT, ALTER ON guarded TO ann",
                "CREATE ROW POLICY some ON guarded USING n = 1 TO ann",
                "CREATE ROW POLICY every ON guarded USING 1 TO ALL EXCEPT ann");
        String rebuild = "REBUILD TABLE guarded ORDER BY -n";

        assertThat(one().ask("user=ann", rebuild)).contains("Code: 497", "DROP TABLE");
        one().run("GRANT ALL ON guarded TO ann");
        assertThat(one().ask("user=ann", "EXPLAIN " + rebuild)).contains("Code: 497");
        assertThat(one().ask("readonly=1", rebuild)).contains("Code: 164");
        one().run(rebuild);
        assertThat(one().ask("user=ann", "SELECT n FROM guarded")).isEqualTo("1");
        assertThat(one().ask("user=ann", "REBUILD TABLE guarded ROLLBACK")).contains("Code: 497");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            Nullable(String)              | Nullable(Int64)                     | NULL        | 'n/a'
            Array(Array(Int32))           | Array(Array(UInt32))                | [[], [1]]   | [[1], [-1]]
            Map(String, Int32)            | Map(LowCardinality(String), UInt32) | {'a': 1}    | {'a': -1}
            Tuple(Nullable(String), Int8) | Tuple(Nullable(Int64), Int8)        | ('7', 1)    | ('n/a', 1)
            """)
    void aValueThatWouldBecomeNullOrChangeInsideAnotherIsRefused(String from, String to, String good, String bad)
            throws Exception {
        one().run("DROP TABLE IF EXISTS odd",
                "CREATE TABLE odd (n UInt8, a " + from + ") ENGINE = MergeTree PARTITION BY n ORDER BY n",
                "INSERT INTO odd VALUES (0, " + good + "), (1, " + bad + ")");
        String rebuild = "REBUILD TABLE odd MODIFY COLUMN a " + to;
        assertThat(one().ask(rebuild)).contains("Code: 117", "which would become");
        one().run("ALTER TABLE odd DROP PARTITION 1", rebuild);
    }

    @Test
    void aJobEndsUnderInsertsAlthoughEachOfItsCommitsIsSlow() throws Exception {
        one().run("CREATE TABLE far " + Traffic.COLUMNS + " ENGINE = MergeTree ORDER BY key");
        assertThat(cluster.admin("s2r1", "failpoint", "arm", "job.3.before=pause:550@every").status()).isZero();
        try (Traffic traffic = new Traffic(List.of(two()), "far", "far")) {
            two().await("SELECT count() > 0 FROM far", "1");
            two().run("REBUILD TABLE far ORDER BY step SETTINGS wait_for_job = 0");
            two().await(job("status", "far"), "done");
            two().await("SELECT count() FROM far", Long.toString(6 * traffic.finish().getFirst()));
        } finally {
            assertThat(cluster.admin("s2r1", "failpoint", "disarm", "job.3.before").status()).isZero();
        }
    }

    @Test
    void oldRowsThatATtlKeepsAreCompared() throws Exception {
        one().run("CREATE TABLE aged (day Date, a UInt8, b UInt8) ENGINE = ReplacingMergeTree ORDER BY (a, b)"
                + " TTL day + INTERVAL 1 DAY DELETE WHERE b = 0",
                "INSERT INTO aged VALUES ('2020-01-01', 1, 0), ('2020-01-01', 1, 1), ('2020-01-01', 1, 2)");
        assertThat(one().ask("REBUILD TABLE aged ORDER BY a")).contains("Code: 117",
                "the number of rows is 2, and would be 1");
    }

    @Test
    void droppedRowsCanBeInsertedAgainWhichEndsTheRollback() throws Exception {
        String insert = insertAndDropOnePartition("refilled");
        one().run("REBUILD TABLE refilled MODIFY COLUMN v UInt16");
        assertThat(one().send("", insert).headers().allValues("X-Millrace-Notice")).isEmpty();
        assertThat(one().ask("REBUILD TABLE refilled ROLLBACK")).containsAnyOf("cannot be brought back",
                "has no former table");
        assertThat(one().ask("SELECT p FROM refilled ORDER BY p")).isEqualTo("1\n2");
    }

    @Test
    void underAnotherPartitionKeyTheInsertSaysThatDroppedRowsStayAway() throws Exception {
        String insert = insertAndDropOnePartition("regrouped");
        one().run("REBUILD TABLE regrouped PARTITION BY v");
        assertThat(one().send("", insert).headers().allValues("X-Millrace-Notice")).singleElement()
                .asString()
                .contains("are not inserted again");
        assertThat(one().ask("SELECT p FROM regrouped")).isEqualTo("2");
        one().run("REBUILD TABLE regrouped ROLLBACK");
        assertThat(one().ask("SELECT p FROM regrouped")).isEqualTo("2");
    }

    /** Returns the INSERT. */
    private static String insertAndDropOnePartition(String table) throws Exception {
        String insert = "INSERT INTO " + table + " SETTINGS insert_deduplication_token = 'a' VALUES (1, 1), (2, 1)";
        one().run("CREATE TABLE " + table + " (p UInt8, v UInt8) ENGINE = MergeTree PARTITION BY p ORDER BY v", insert,
                "ALTER TABLE " + table + " DROP PARTITION 1");
        return insert;
    }
}
