package io.millrace.server.it.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.jobs.runner.JobFailpoints;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A shard comes or goes, or a block comes, after a job has marked the logs of its tables. */
final class JobMarksIT {
    private ShardedCluster cluster;
    private TestNode first;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        cluster = ShardedCluster.of(dir, "test: {failpoints: true}\n", 1);
        first = cluster.node("s1r1");
        first.run(
                "CREATE TABLE t (n UInt32) ENGINE = ReplicatedMergeTree('/t/{shard}/t', '{replica}') ORDER BY tuple()");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void anInsertFromBeforeTheSwapLosesNoRowInANewShard() throws Exception {
        // A key that is not deterministic has no placement, so odd numbers go to a second shard at once.
        first.run("CREATE TABLE spread AS t ENGINE = Distributed(default, default, t, n + 0 * rand())");
        OpenInsert insert = new OpenInsert("spread");
        first.run("REBUILD TABLE t ORDER BY n");
        TestNode added = cluster.add("s2r1", "02");

        assertThat(insert.endWith(1_000_001)).isEmpty();

        assertThat(added.ask("SELECT max(n) FROM t")).isEqualTo("1000001");
    }

    @Test
    void aNewShardEndsTheChanceToRollBack() throws Exception {
        first.run("REBUILD TABLE t ORDER BY n");
        TestNode added = cluster.add("s2r1", "02");

        assertThat(added.ask("REBUILD TABLE t ROLLBACK")).contains("Code: 36", "a shard was added");

        added.run("REBUILD TABLE t COMMIT");
        assertThat(head("02")).contains("incarnation").doesNotContain("cursors");
    }

    @Test
    void anInsertFromBeforeTheRollbackLeavesNoCursor() throws Exception {
        first.run("REBUILD TABLE t MODIFY COLUMN n UInt64");
        OpenInsert insert = new OpenInsert("t");
        first.run("REBUILD TABLE t ROLLBACK");

        assertThat(insert.endWith(1L << 40)).contains("Code: 117", "which would become 0");

        assertThat(head("01")).contains("incarnation").doesNotContain("cursors");
    }

    @Test
    void reprocessLeavesNoCursorInAShardThatCameDuringItsFreeze() throws Exception {
        first.run("CREATE TABLE copy (n UInt32) ENGINE = ReplicatedMergeTree('/t/copy', '{replica}') ORDER BY n",
                "CREATE MATERIALIZED VIEW v TO copy AS SELECT n FROM t", "INSERT INTO t VALUES (7)");
        cluster.admin("s1r1", "failpoint", "arm", "job.4.after=pause:120000").expect(0);
        first.run("REPROCESS VIEW v PARTITION ALL SETTINGS wait_for_job = 0");
        cluster.awaitPaused("s1r1", "job.4.after");
        cluster.add("s2r1", "02");
        cluster.admin("s1r1", "failpoint", "disarm", "job.4.after").expect(0);

        first.await("SELECT status FROM system.jobs", "done");

        assertThat(head("02")).contains("incarnation").doesNotContain("cursors");
    }

    @Test
    void reprocessFailsIfAShardIsGivenUpThatHasNewRowsOfAnother() throws Exception {
        cluster.add("s2r1", "02");
        first.run("CREATE TABLE copy (n UInt32) ORDER BY n",
                "CREATE TABLE spread AS copy ENGINE = Distributed(default, default, copy, rand())",
                "CREATE MATERIALIZED VIEW v TO spread AS SELECT n FROM t",
                "INSERT INTO t SELECT * FROM numbers(1000) SETTINGS insert_shard_id = 1");
        cluster.admin("s1r1", "failpoint", "arm", "job.4.before=pause:120000").expect(0);
        first.run("REPROCESS VIEW v PARTITION ALL SETTINGS wait_for_job = 0");
        cluster.awaitPaused("s1r1", "job.4.before");
        String job = "/cluster/jobs/" + first.ask("SELECT id FROM system.jobs");
        assertTimeoutPreemptively(Duration.ofSeconds(90), () -> {
            while (!cluster.znodes().read(job).orElseThrow().text().contains("measures")) {
                Thread.sleep(20);
            }
        }, "the second shard does not report its totals");
        cluster.stop("s2r1");

        assertThat(first.ask("SYSTEM DROP REPLICA 's2r1'")).contains("Code: 305", "system.jobs");
        first.run("SYSTEM DROP REPLICA 's2r1' FORCE");
        cluster.admin("s1r1", "failpoint", "disarm", "job.4.before").expect(0);
        first.await("SELECT status != 'running' FROM system.jobs", "1");

        assertThat(first.ask("SELECT count() FROM copy")).isEqualTo("1000");
        assertThat(first.ask("SELECT status FROM system.jobs")).isEqualTo("failed");
        first.await("SELECT count() FROM system.query_log WHERE toString(notices) LIKE '%REPROCESS%'", "1");
    }

    @Test
    void jobsAreRefusedUntilAShardThatHasLeftWithRowsIsGivenUp() throws Exception {
        first.run("CREATE MATERIALIZED VIEW v ENGINE = MergeTree ORDER BY n AS SELECT n FROM t");
        leaveWithRows();

        List<String> jobs = List.of("REPROCESS VIEW v PARTITION ALL",
                "CREATE MATERIALIZED VIEW w ENGINE = MergeTree ORDER BY n POPULATE AS SELECT n FROM t",
                "REBUILD TABLE t ORDER BY n");
        for (String job : jobs) {
            assertThat(first.ask(job)).contains("Code: 630", "Shard 02", "default.t", "'s2r1' FORCE");
        }
        first.run("SYSTEM DROP REPLICA 's2r1' FORCE");
        first.run(jobs.toArray(String[]::new));
    }

    private void leaveWithRows() throws Exception {
        cluster.add("s2r1", "02").run("INSERT INTO t SELECT 100 - number FROM numbers(100)");
        cluster.stop("s2r1");
        first.run("SYSTEM DROP REPLICA 's2r1'");
    }

    @Test
    void aShardThatReturnsAfterARebuildWithoutItDetachesItsRows() throws Exception {
        leaveWithRows();
        // Release 0.4 does not look at the shard's log. This release does not while the log counts as dropped.
        String log = "/t/02/t/log";
        String head = cluster.znodes().read(log).orElseThrow().text();
        LogHead hidden = new LogHead(LogHead.CODEC.parse(head, log).incarnation(), 0, true);
        cluster.znodes().multi(List.of(new ZnodeOp.SetData(log, hidden.encode(), Znodes.ANY_VERSION)));
        first.run("REBUILD TABLE t ORDER BY n", "REBUILD TABLE t COMMIT",
                "REBUILD TABLE t MODIFY COLUMN n UInt64", "REBUILD TABLE t COMMIT");
        cluster.znodes().multi(List.of(new ZnodeOp.SetData(log, head, Znodes.ANY_VERSION)));

        TestNode back = cluster.start("s2r1");
        String warnings = "SELECT count() FROM system.warnings WHERE message LIKE '%default.t was rebuilt while%'";
        back.await(warnings, "1");
        back.run("CREATE TABLE former (n UInt32) ORDER BY tuple()");
        Path detached = Path.of(back.ask("SELECT path FROM system.detached_parts")).getParent();
        Files.move(detached, detached.resolveSibling(back.ask("SELECT uuid FROM system.tables WHERE name = 'former'")));
        back.run("ALTER TABLE former ATTACH PARTITION ALL", "INSERT INTO t SELECT * FROM former");
        assertThat(back.ask("SELECT count(), sum(n) FROM t")).isEqualTo("100\t5050");
        assertThat(back.ask(warnings)).isEqualTo("0");
    }

    @Test
    void reprocessReplacesNoFurtherPartitionAfterAShardIsGivenUp() throws Exception {
        TestNode second = cluster.add("s2r1", "02");
        first.run("CREATE TABLE copy (n UInt32) ORDER BY n",
                "CREATE TABLE spread AS copy ENGINE = Distributed(default, default, copy, 0 * rand() + 1)",
                "INSERT INTO t SELECT * FROM numbers(1000)", "INSERT INTO copy SELECT * FROM t",
                "CREATE MATERIALIZED VIEW v TO spread AS SELECT n FROM t");
        for (String node : List.of("s1r1", "s2r1")) {
            cluster.admin(node, "failpoint", "arm", JobFailpoints.BEFORE_CUTOVER + "=pause:120000").expect(0);
        }
        first.run("REPROCESS VIEW v PARTITION ID 'all' SETTINGS wait_for_job = 0");
        second.await("SELECT stage FROM system.jobs", "replacing");
        cluster.stop("s2r1");
        first.run("SYSTEM DROP REPLICA 's2r1' FORCE");
        cluster.admin("s1r1", "failpoint", "disarm", JobFailpoints.BEFORE_CUTOVER).expect(0);

        first.await("SELECT status != 'running' FROM system.jobs", "1");
        assertThat(first.ask("SELECT count() FROM copy")).isEqualTo("1000");
        assertThat(first.ask("SELECT status, exception FROM system.jobs")).startsWith("failed")
                .contains("default.copy: replaced are [], and not [all]");
    }

    private String head(String shard) throws Exception {
        return first.ask(
                "SELECT value FROM system.zookeeper WHERE name = 'log' AND path = (SELECT replace(zookeeper_path, '/01/', '/"
                        + shard + "/') FROM system.replicas WHERE table = 't')");
    }

    /** An INSERT that has its plan, and waits for the end of its only row. */
    private final class OpenInsert {
        private final PipedOutputStream rows = new PipedOutputStream();
        private final Future<HttpResponse<String>> answer;

        OpenInsert(String table) throws IOException {
            PipedInputStream body = new PipedInputStream(rows, 1 << 16);
            answer = first.client()
                    .sendAsync(first.request("async_insert=0&query=INSERT+INTO+" + table + "+FORMAT+JSONEachRow")
                            .POST(HttpRequest.BodyPublishers.ofInputStream(() -> body))
                            .build(), HttpResponse.BodyHandlers.ofString());
            // More than the buffers on the way take, so the statement has begun to read.
            rows.write(" ".repeat(20_000_000).getBytes(StandardCharsets.UTF_8));
        }

        String endWith(long n) throws Exception {
            try (rows) {
                rows.write(("{\"n\": " + n + "}").getBytes(StandardCharsets.UTF_8));
            }
            return answer.get().body();
        }
    }
}
