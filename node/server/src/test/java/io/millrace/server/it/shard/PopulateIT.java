package io.millrace.server.it.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** POPULATE as a job, on two shards. {@code JobCellsIT} kills its nodes. */
final class PopulateIT {
    private static final String SLOW = "wait_for_job=0&max_job_rows_per_second=1";

    @TempDir
    private static Path dir;
    private static ShardedCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = ShardedCluster.of(dir, "ready_missing_parts: 1000\n", 2, 1);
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

    /** Of both shards together. */
    private static String ask(String columns, String table) throws Exception {
        return one().ask("SELECT " + columns + " FROM cluster(default, default." + table.replaceFirst("( |$)", ")$1"));
    }

    private static void createSource(String name) throws Exception {
        one().run("CREATE TABLE " + name + " (n UInt64) ENGINE = MergeTree ORDER BY n");
    }

    @Test
    void eachRowReachesEachKindOfTargetOnceWhileAllNodesInsert() throws Exception {
        one().run(
                "CREATE TABLE busy (writer UInt8, key UInt8, step UInt32) ENGINE = MergeTree PARTITION BY key % 3 ORDER BY (key, step)",
                "CREATE TABLE plain AS busy",
                "CREATE TABLE plain_all AS busy ENGINE = Distributed(default, default, plain, step)");
        AtomicBoolean isOver = new AtomicBoolean();
        List<FutureTask<Long>> writers = new ArrayList<>();
        for (TestNode node : cluster.nodes()) {
            int writer = writers.size();
            writers.add(Traffic.inBackground(() -> {
                long step = 0;
                for (; !isOver.get(); step++) {
                    String rows = IntStream.range(0, 6)
                            .mapToObj(key -> "(" + writer + ", " + key + ", #)")
                            .collect(Collectors.joining(", "));
                    assertThat(node.ask(writer == 1 ? "async_insert=1&async_insert_busy_timeout_max_ms=100" : "",
                            "INSERT INTO busy VALUES " + rows.replace("#", Long.toString(step)))).isEmpty();
                    Thread.sleep(30); // paces the writer; no check depends on it
                }
                return step;
            }));
        }
        try {
            two().await("SELECT count() > 60 FROM busy", "1");
            String view = "CREATE MATERIALIZED VIEW %s ENGINE = %s ORDER BY (writer, key) POPULATE AS SELECT writer, key, %s";
            one().run("CREATE MATERIALIZED VIEW plain_mv TO plain_all POPULATE AS SELECT * FROM busy",
                    view.formatted("sums", "SummingMergeTree", "count() AS c FROM busy GROUP BY ALL"),
                    view.formatted("states", "AggregatingMergeTree", "sumState(step) AS s FROM busy GROUP BY ALL"));
            two().run(view.formatted("latest", "ReplacingMergeTree", "step FROM busy"),
                    // Each step cancels the one before.
                    view.formatted("signed", "CollapsingMergeTree(sign)",
                            "toInt64(step + least(sign, 0)) AS s, sign FROM busy ARRAY JOIN [-1, 1]::Array(Int8) AS sign WHERE s >= 0"),
                    view.formatted("sums", "SummingMergeTree", "2 * count() AS c FROM busy GROUP BY ALL")
                            .replace("CREATE", "CREATE OR REPLACE"));
        } finally {
            isOver.set(true);
        }
        for (int writer = 0; writer < writers.size(); writer++) {
            long steps = writers.get(writer).get();
            String own = " WHERE writer = " + writer;
            assertThat(ask("count(), uniqExact(key, step)", "plain" + own)).isEqualTo(6 * steps + "\t" + 6 * steps);
            assertThat(ask("sum(c)", "sums" + own)).isEqualTo(Long.toString(12 * steps));
            assertThat(ask("sumMerge(s)", "states" + own)).isEqualTo(Long.toString(3 * steps * (steps - 1)));
            assertThat(ask("count(), min(step)", "latest FINAL" + own)).isEqualTo("6\t" + (steps - 1));
            assertThat(ask("count(), min(s)", "signed FINAL" + own)).isEqualTo("6\t" + (steps - 1));
        }
        assertThat(one().ask("SELECT name FROM system.tables WHERE name LIKE '_tmp%'")).isEmpty();
    }

    @Test
    void anInsertThatBeganBeforeTheViewRunsItFromTheCutoverOn() throws Exception {
        createSource("slow");
        one().run("CREATE MATERIALIZED VIEW slow_replaced ENGINE = MergeTree ORDER BY n AS SELECT n FROM slow");
        PipedOutputStream rows = new PipedOutputStream();
        PipedInputStream body = new PipedInputStream(rows);
        var answer = two().client()
                .sendAsync(two().request(
                        "max_insert_block_size=1&min_insert_block_size_rows=1&query=INSERT+INTO+slow+FORMAT+CSV")
                        .POST(HttpRequest.BodyPublishers.ofInputStream(() -> body))
                        .build(), HttpResponse.BodyHandlers.ofString());
        long sent = 0;
        try (rows) {
            for (String view : List.of("VIEW slow_new", "VIEW slow_replaced")) {
                // The node reads ahead, so the rows are padded.
                for (String before = two().ask("SELECT count() FROM slow"); two().ask("SELECT count() FROM slow")
                        .equals(before);) {
                    rows.write((sent++ + " ".repeat(200_000) + "\n").getBytes(StandardCharsets.UTF_8));
                }
                one().run("CREATE OR REPLACE MATERIALIZED " + view
                        + " ENGINE = MergeTree ORDER BY n POPULATE AS SELECT n FROM slow");
            }
            rows.write((sent++ + "\n").getBytes(StandardCharsets.UTF_8));
        }

        assertThat(answer.get().body()).isEmpty();
        for (String table : List.of("slow", "slow_new", "slow_replaced")) {
            assertThat(ask("count(), uniqExact(n)", table)).as(table).isEqualTo(sent + "\t" + sent);
        }
    }

    @Test
    void noInsertFailsWhileAViewIsReplaced() throws Exception {
        createSource("swapped");
        AtomicBoolean isOver = new AtomicBoolean();
        FutureTask<Long> writer = Traffic.inBackground(() -> {
            long count = 0;
            for (; !isOver.get(); count++) {
                two().run("INSERT INTO swapped VALUES (" + count + ")");
            }
            return count;
        });
        try {
            for (int i = 0; i < 4; i++) {
                one().run(
                        "CREATE OR REPLACE MATERIALIZED VIEW swapped_mv ENGINE = MergeTree ORDER BY n POPULATE AS SELECT n FROM swapped");
            }
        } finally {
            isOver.set(true);
        }

        long count = writer.get();
        assertThat(ask("count(), uniqExact(n)", "swapped_mv")).isEqualTo(count + "\t" + count);
    }

    @Test
    void aRepeatedInsertDoesNotReachTheViewAgain() throws Exception {
        one().run("CREATE TABLE once (n UInt64) ENGINE = ReplicatedMergeTree ORDER BY n",
                "CREATE TABLE once_all AS once ENGINE = Distributed(default, default, once, n)");
        String[] inserts = {"INSERT INTO once VALUES (1)", "INSERT INTO once_all VALUES (2), (3), (4), (5)",
            "INSERT INTO once SETTINGS async_insert = 1 VALUES (6)"};
        one().run(inserts);
        one().run(
                "CREATE MATERIALIZED VIEW once_own ENGINE = ReplicatedMergeTree ORDER BY n POPULATE AS SELECT n FROM once",
                "CREATE MATERIALIZED VIEW once_spread ENGINE = MergeTree ORDER BY n POPULATE AS SELECT n FROM once_all");

        one().run(inserts);
        one().run("INSERT INTO once_all VALUES (7)");

        for (String table : List.of("once", "once_own", "once_spread")) {
            assertThat(ask("arraySort(groupArray(n))", table)).as(table).isEqualTo("[1,2,3,4,5,6,7]");
        }
    }

    @Test
    void aRepeatOfAPartlyDroppedBlockIsRefusedIfTheViewMayHaveIt() throws Exception {
        String insert = "INSERT INTO halved VALUES (1), (2)";
        one().run("CREATE TABLE halved (n UInt64) ENGINE = ReplicatedMergeTree PARTITION BY n ORDER BY n", insert,
                "CREATE MATERIALIZED VIEW halved_mv ENGINE = ReplicatedMergeTree ORDER BY n POPULATE AS SELECT n FROM halved",
                "ALTER TABLE halved DROP PARTITION 2");

        assertThat(one().ask(insert)).contains("Code: 117", "may have those rows or not");
        assertThat(ask("arraySort(groupArray(n))", "halved_mv")).isEqualTo("[1,2]");

        one().run("INSERT INTO halved VALUES (2)",
                "REPROCESS VIEW halved_mv PARTITION ALL SETTINGS compare_before_swap = 0");
        assertThat(ask("arraySort(groupArray(n))", "halved_mv")).isEqualTo("[1,2]");
    }

    @Test
    void theQueryOfAViewMayHaveSettingsThatNoStatementTakes() throws Exception {
        one().run("CREATE TABLE lenient ENGINE = MergeTree ORDER BY n AS SELECT number AS n FROM numbers(3)",
                "CREATE MATERIALIZED VIEW lenient_mv ENGINE = MergeTree ORDER BY n POPULATE AS SELECT n FROM lenient "
                        + "SETTINGS materialized_view_error_mode = 'skip', max_job_rows_per_second = 77");

        assertThat(ask("count()", "lenient_mv")).isEqualTo("3");
        assertThat(one().ask("SELECT max_rows_per_second FROM system.jobs WHERE table = 'lenient_mv'")).isEqualTo("77");
    }

    @Test
    void anErrorThatStaysEndsTheJob() throws Exception {
        createSource("picked");
        one().run("CREATE TABLE wide ENGINE = MergeTree ORDER BY n AS SELECT number AS n FROM numbers(1000000)");
        assertThat(one().ask("wait_for_job=0&max_job_rows_per_second=8192",
                "CREATE MATERIALIZED VIEW wide_mv ENGINE = MergeTree ORDER BY n POPULATE AS"
                        + " SELECT n FROM wide WHERE n IN (SELECT n FROM picked SETTINGS max_rows_to_read = 2)"))
                .isEmpty();

        one().run("INSERT INTO picked VALUES (1), (2), (3)");

        one().await("SELECT status, exception_code FROM system.jobs WHERE table = 'wide_mv'", "failed\t158");
    }

    @Test
    void aRunningJobShowsItselfRefusesChangesAndCanBeCancelled() throws Exception {
        createSource("held");
        one().run("INSERT INTO held SELECT number FROM numbers(20000)",
                "CREATE TABLE held_all AS held ENGINE = Distributed(default, default, held)");
        assertThat(two().ask("BACKUP TABLE held TO File('before')")).contains("BACKUP_CREATED");
        assertThat(one().ask(SLOW,
                "CREATE MATERIALIZED VIEW held_mv ENGINE = MergeTree ORDER BY n POPULATE AS SELECT n FROM held"))
                .isEmpty();

        two().await(
                "SELECT status, read_rows, total_rows, replace(cancel_statement, toString(id), 'id') FROM system.jobs WHERE table = 'held_mv'",
                "running\t8192\t20000\tCANCEL JOB \\'id\\'");
        assertThat(two().send("", "SELECT count() FROM cluster(default, default.held_mv)")
                .headers()
                .allValues("X-Millrace-Notice"))
                .anyMatch(notice -> notice.contains("default.held_mv is still being populated"));
        for (String statement : List.of("DROP TABLE held", "DETACH TABLE held", "RENAME TABLE held TO other",
                "TRUNCATE TABLE held",
                "TRUNCATE TABLE held_all ON CLUSTER default", "OPTIMIZE TABLE held FINAL", "DELETE FROM held WHERE 1",
                "ALTER TABLE held DETACH PARTITION tuple()", "ALTER TABLE held_mv MODIFY QUERY SELECT 1 AS n FROM held",
                "DETACH TABLE held_mv", "TRUNCATE TABLE held_mv", "BACKUP DATABASE default TO File('held')",
                "RESTORE TABLE held FROM File('before') SETTINGS replace_existing_tables = 1")) {
            assertThat(two().ask(statement)).as(statement)
                    .contains("Code: 630", "view default.held_mv is being populated");
        }
        assertThat(one().ask("SYSTEM START SHARD REBALANCE TABLE held SETTINGS dry_run = 1"))
                .contains("is being populated from default.held");
        one().run("ALTER TABLE held ADD COLUMN s String");
        for (int i = 0; i < 12; i++) {
            one().run("INSERT INTO held (n) VALUES (" + i + ")");
        }
        one().await("SELECT count() < 8, countIf(rows = 20000) FROM system.parts WHERE active AND table = 'held'",
                "1\t1");

        two().run("DROP VIEW held_mv");
        one().await("SELECT status FROM system.jobs WHERE table = 'held_mv'", "cancelled");
        assertThat(one().ask("UNDROP TABLE held_mv")).contains("before it had its history");
        one().run("OPTIMIZE TABLE held FINAL", "ALTER TABLE held DETACH PARTITION tuple()");
    }

    @Test
    void aReplicaThatLacksTheHistoryDoesNotAnswerAsIfItHadIt() throws Exception {
        createSource("missed");
        createSource("missed_to");
        String count = "SELECT count() FROM missed_to";
        one().run("INSERT INTO missed VALUES (1), (2)", "INSERT INTO missed_to VALUES (3)", "TRUNCATE TABLE missed_to");
        cluster.node("s1r2").run("SYSTEM SYNC REPLICA missed_to");
        cluster.stop("s1r2");
        one().run("CREATE MATERIALIZED VIEW missed_mv TO missed_to POPULATE AS SELECT n FROM missed");

        cluster.stop("s1r1");
        TestNode late = cluster.start("s1r2");
        late.run("CREATE VIEW missed_end AS SELECT 1"); // comes after the cutover in the DDL log
        String withoutHistory = late.ask(count);
        List<String> notices = late.send("skip_unavailable_parts=1", count).headers().allValues("X-Millrace-Notice");
        Deadline deadline = Deadline.after(Ticker.SYSTEM, Duration.ofSeconds(30));
        String readiness = late.page("/ready");
        while (!readiness.startsWith("200") && deadline.sleep(Duration.ofMillis(20)) && !deadline.isPassed()) {
            readiness = late.page("/ready");
        }
        cluster.start("s1r1");

        assertThat(readiness).as("within ready_missing_parts").startsWith("200");
        assertThat(notices).anyMatch(notice -> notice.contains("may be incomplete"));
        assertThat(withoutHistory).contains("Code: 369", "still copying");
        late.await(count, "2");
    }

    @Test
    void aCancelEmptiesTheTargetsThatOnlyTheJobHasWritten() throws Exception {
        for (String table : List.of("undone", "undone_to", "undone_shared")) {
            createSource(table);
        }
        one().run("INSERT INTO undone SELECT number FROM numbers(20000)",
                "CREATE TABLE undone_all AS undone ENGINE = Distributed(default, default, undone_to, n)",
                "CREATE MATERIALIZED VIEW undone_on TO undone_shared AS SELECT n FROM undone_to");
        assertThat(one().ask(SLOW, "CREATE MATERIALIZED VIEW undone_mv TO undone_all POPULATE AS SELECT n FROM undone"))
                .isEmpty();
        String job = " FROM system.jobs WHERE table = 'undone_mv'";
        two().await("SELECT count() FROM undone_shared", "4096");
        two().run("INSERT INTO undone_shared VALUES (1)");

        one().run("CANCEL JOB '" + one().ask("SELECT id" + job) + "'");

        for (TestNode node : cluster.nodes()) {
            node.await("SELECT count() FROM undone_to", "0");
            node.await("SELECT count() FROM undone_shared", node.equals(two()) ? "4097" : "0");
        }
        assertThat(one().ask("SELECT exception" + job)).contains("those stay", "a table with rows of others");
    }

    @Test
    void aJobGoesOnFromItsCursorAfterItsNodeHasStopped() throws Exception {
        createSource("resumed");
        two().run("INSERT INTO resumed SELECT number FROM numbers(20000)");
        assertThat(one().ask("wait_for_job=0&max_job_rows_per_second=4000",
                "CREATE MATERIALIZED VIEW resumed_mv ENGINE = MergeTree ORDER BY n POPULATE AS SELECT n FROM resumed"))
                .isEmpty();
        String job = " FROM system.jobs WHERE table = 'resumed_mv'";
        one().await("SELECT read_rows > 0" + job, "1");

        cluster.stop("s2r1");
        one().run("INSERT INTO resumed VALUES (20000)");
        one().await("SELECT status, waits_for LIKE '%no node of shard 02%'" + job, "running\t1");
        cluster.start("s2r1");

        one().await("SELECT status, read_rows" + job, "done\t20001");
        assertThat(ask("count(), uniqExact(n)", "resumed_mv")).isEqualTo("20001\t20001");
    }

    @Test
    void aBadRowFailsTheJobAndLeavesTheOldView() throws Exception {
        createSource("bad");
        one().run("CREATE MATERIALIZED VIEW bad_mv ENGINE = MergeTree ORDER BY n AS SELECT n FROM bad",
                "INSERT INTO bad VALUES (1)");
        two().run("INSERT INTO bad VALUES (0)");

        assertThat(one().ask(
                "CREATE OR REPLACE MATERIALIZED VIEW bad_mv ENGINE = MergeTree ORDER BY n POPULATE AS SELECT intDiv(6, bad.n) AS n FROM bad"))
                .contains("Code: 153", "View default.bad_mv is not replaced", "Division by zero");

        assertThat(two().ask("SELECT status, exception_code FROM system.jobs WHERE table = 'bad_mv'"))
                .isEqualTo("failed\t153");
        assertThat(ask("arraySort(groupArray(n))", "bad_mv")).isEqualTo("[0,1]");
        one().run("TRUNCATE TABLE bad ON CLUSTER default FORMAT Null");
    }

    @Test
    void aJobWhoseZnodeIsLostFails() throws Exception {
        createSource("lost");
        one().run("INSERT INTO lost SELECT number FROM numbers(20000)");
        assertThat(one().ask(SLOW,
                "CREATE MATERIALIZED VIEW lost_mv ENGINE = MergeTree ORDER BY n POPULATE AS SELECT n FROM lost"))
                .isEmpty();

        String id = one().ask("SELECT id FROM system.jobs WHERE table = 'lost_mv'");
        cluster.znodes().multi(List.of(new ZnodeOp.Delete("/cluster/jobs/" + id, Znodes.ANY_VERSION)));

        one().await("SELECT status, exception FROM system.jobs WHERE table = 'lost_mv'",
                "failed\tZooKeeper has lost the progress of the job");
        one().await("EXISTS lost_mv", "0");
        one().run("ALTER TABLE lost DETACH PARTITION tuple()");
    }

    @Test
    void aTargetThatMayHaveTheRowsIsRefused() throws Exception {
        createSource("twice");
        createSource("twice_to");
        one().run("INSERT INTO twice VALUES (1)");
        two().run("INSERT INTO twice_to VALUES (2)");
        String view = " MATERIALIZED VIEW twice_mv TO twice_to POPULATE AS SELECT n FROM twice";
        String allowed = "allow_populate_into_non_empty_table=1";

        assertThat(one().ask("CREATE" + view)).contains("Code: 36", "default.twice_to has rows");
        assertThat(one().ask(allowed, "CREATE" + view)).isEmpty();
        assertThat(
                one().ask(allowed, "CREATE MATERIALIZED VIEW twice_back TO twice POPULATE AS SELECT n FROM twice_to"))
                .contains("cycle");
        assertThat(one().ask(allowed, "CREATE OR REPLACE" + view)).contains("Code: 36", "already has the rows of view");
        assertThat(ask("arraySort(groupArray(n))", "twice_to")).isEqualTo("[1,2]");

        one().run(
                "CREATE MATERIALIZED VIEW twice_sum ENGINE = SummingMergeTree ORDER BY tuple() POPULATE AS SELECT n FROM twice_to",
                "DROP VIEW twice_mv", "TRUNCATE TABLE twice_to ON CLUSTER default FORMAT Null");
        assertThat(one().ask("CREATE" + view)).contains("Code: 36", "default.twice_sum, behind the target, has rows");
    }

    @Test
    void thePageOfTheManualWorks() throws Exception {
        String page = Files.readString(Path.of("../../docs/kafka/changing-a-pipeline.md"));
        for (MatchResult code : Pattern.compile("(?s)```sql\n(.*?);\n```").matcher(page).results().toList()) {
            for (String statement : code.group(1).split(";", -1)) {
                HttpResponse<String> answer = one().send("", statement);
                assertThat(answer.statusCode()).as("%s: %s", statement, answer.body()).isEqualTo(200);
            }
        }

        assertThat(ask("action, sum(events)", "daily GROUP BY action ORDER BY action")).isEqualTo("buy\t1\nview\t2");
        one().await("SELECT status FROM system.jobs WHERE table = 'purchases'", "done");
        one().await(
                "SELECT name, sorting_key FROM system.tables WHERE database = 'default' AND name IN ('events', 'purchases') ORDER BY name",
                "events\taction, time\npurchases\tuser_id, time");
        assertThat(ask("user_id, price", "purchases")).isEqualTo("1\t12");
    }

    @Test
    void randConstantHasOneValueForABatchThatThreadsCouldShare() throws Exception {
        createSource("lucky");
        one().run("INSERT INTO lucky SELECT number FROM numbers(50000)",
                "CREATE MATERIALIZED VIEW luck ENGINE = MergeTree ORDER BY n POPULATE AS SELECT n, randConstant() AS r FROM lucky");
        assertThat(one().ask("SELECT count(), uniqExact(r) FROM luck")).isEqualTo("50000\t1");
    }
}
