package io.millrace.server.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.server.main.DoctorRun;
import io.millrace.server.main.TestNode;
import java.io.RandomAccessFile;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What queries answer while a replica lacks rows that it has shown. */
final class MissingPartsIT {
    private static final String SUM = "SELECT count(), sum(x) FROM t";
    private static final String WHOLE = "30000\t449985000";
    /** The noise makes the block too large to be kept as a copy, from which a node would repair it. */
    private static final String[] TABLE = {
        "CREATE TABLE t (p UInt8, x UInt64, noise UInt64, PROJECTION sums (SELECT p, sum(x) GROUP BY p))"
                + " ENGINE = MergeTree PARTITION BY p ORDER BY x",
        "INSERT INTO t SELECT number % 3, number, cityHash64(number) FROM numbers(30000)"};

    @TempDir
    private Path dir;

    private static Path fileOf(TestNode node, int partition) throws Exception {
        return Path.of(node.ask("SELECT path FROM system.parts WHERE active AND table = 't' AND partition_id = '"
                + partition + "'"));
    }

    /** Returns the name of the part. */
    private static String damage(TestNode node, int partition) throws Exception {
        try (RandomAccessFile file = new RandomAccessFile(fileOf(node, partition).toFile(), "rw")) {
            file.seek(10);
            file.write(new byte[] {1, 2, 3, 4});
        }
        String[] checked = node.ask("CHECK TABLE t PARTITION " + partition
                + " SETTINGS check_query_single_value_result = 0").split("\t");
        assertThat(checked[1]).isEqualTo("0");
        return checked[0];
    }

    @Test
    void withOneReplicaQueriesThatMayNeedThePartFailUntilItIsDropped() throws Exception {
        String part;
        try (TestNode node = TestNode.alone(dir.resolve("n1"), "")) {
            node.run(TABLE);
            node.run("CREATE TABLE everywhere AS t ENGINE = Distributed(default, default, t)");
            part = damage(node, 1);
            node.await("SELECT is_lost FROM system.replication_queue", "1");
            for (String query : List.of(SUM, "SELECT count() FROM t", "SELECT p, sum(x) FROM t GROUP BY p",
                    "SELECT x FROM t ORDER BY x LIMIT 3", "SELECT count() FROM t WHERE p >= 1",
                    "SELECT count() FROM merge('^t$')", "SELECT count() FROM everywhere",
                    "SELECT 4 IN (SELECT x FROM t)", "CREATE TABLE copied ENGINE = Memory AS SELECT * FROM t")) {
                assertThat(node.ask(query)).as(query).startsWith("Code: 369.").contains(part, "skip_unavailable_parts");
            }
            assertThat(node.ask("SELECT count() FROM t WHERE p IN (0, 2)")).isEqualTo("20000");
            HttpResponse<String> rest = node.send("skip_unavailable_parts=1", "SELECT count() FROM t");
            assertThat(rest.body()).isEqualTo("20000\n");
            assertThat(node.ask("skip_unavailable_parts=1", "INSERT INTO t SELECT * FROM t" + MirrorTables.ALL_ROWS))
                    .as("the copy of a mirror")
                    .startsWith("Code: 369.");
            assertThat(rest.headers().map().toString()).contains(part);
            assertThat(node.ask("SELECT message FROM system.warnings")).contains(part);
            assertThat(node.page("/ready")).startsWith("200 ").contains("default.t").doesNotContain("Ok.");
            assertThat(node.page("/replicas_status")).startsWith("503 ").contains("10000 rows");
            assertThat(DoctorRun.report(node, "default")).containsPattern("FAIL +Node.* lacks rows")
                    .contains("except for default.t")
                    .containsPattern("ok +Login");
        }
        try (Stream<Path> quarantined = Files.list(dir.resolve("n1/store/quarantine"))) {
            for (Path file : quarantined.toList()) {
                Files.delete(file);
            }
        }
        try (TestNode node = TestNode.alone(dir.resolve("n1"), "")) {
            assertThat(node.ask(SUM)).startsWith("Code: 369.").contains(part);
            node.run("ALTER TABLE t DROP PART '" + part + "'");
            assertThat(node.ask("SELECT count() FROM t")).isEqualTo("20000");
            assertThat(node.ask("SELECT message FROM system.warnings")).doesNotContain(part);
            assertThat(node.page("/ready")).isEqualTo("200 Ok.");
        }
    }

    @Test
    void aSmallPartThatWasNeverSyncedIsRepairedFromItsCopy() throws Exception {
        try (TestNode node = TestNode.alone(dir.resolve("n1"), "")) {
            node.run(TABLE[0], "INSERT INTO t VALUES (1, 5, 0)");
            var _ = damage(node, 1);
            node.await("SELECT x FROM t", "5");
        }
    }

    @Test
    void withTwoReplicasQueriesWaitForTheGoodCopy() throws Exception {
        try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
                TestNode first = TestNode.member(dir.resolve("n1"), "n1", zooKeeper, "")) {
            try (TestNode second = TestNode.member(dir.resolve("n2"), "n2", zooKeeper, "")) {
                first.run(TABLE);
                second.await(SUM, WHOLE);
                String part = damage(first, 0);
                String answer = first.ask(SUM);
                while (!answer.equals(WHOLE)) {
                    assertThat(answer).startsWith("Code: ").contains(part);
                    answer = first.ask(SUM);
                }
            }
            String part = damage(first, 2);
            first.await("SELECT is_damaged FROM system.replication_queue", "1");
            assertThat(first.page("/ready")).startsWith("503 ");
            assertThat(first.ask(SUM)).startsWith("Code: 369.").contains(part);
            try (TestNode _ = TestNode.member(dir.resolve("n2"), "n2", zooKeeper, "")) {
                first.await(SUM, WHOLE);
            }
        }
    }
}
