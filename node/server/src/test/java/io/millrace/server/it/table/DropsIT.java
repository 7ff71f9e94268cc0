package io.millrace.server.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.server.main.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Statements that delete rows, on two whole nodes. */
final class DropsIT {

    private static final String ROWS = "SELECT arraySort(groupArray(k)) FROM t";

    @TempDir
    private Path dir;

    private TestNode start(String name, EmbeddedZooKeeper zooKeeper) throws IOException {
        return TestNode.member(dir.resolve(name), name, zooKeeper, "");
    }

    @Test
    void rowsGoOnAllReplicasAndOnlyOnce() throws Exception {
        try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
                TestNode first = start("n1", zooKeeper)) {
            try (TestNode second = start("n2", zooKeeper)) {
                first.run("CREATE TABLE t (k UInt8) ENGINE = ReplicatedMergeTree PARTITION BY k % 10 ORDER BY k");
                dropsWhatTheOtherInserted(first, second);
            }
            first.run("TRUNCATE t", "INSERT INTO t VALUES (2), (12), (22)");
            try (TestNode late = start("n2", zooKeeper)) {
                late.run("SYSTEM SYNC REPLICA t");
                assertThat(late.ask(ROWS)).isEqualTo("[2,12,22]");
                late.run("ALTER TABLE t MODIFY TTL toDateTime(k) WHERE k < 10 SETTINGS mutations_sync = 2");
                assertThat(first.ask(ROWS)).isEqualTo("[12,22]");
                first.run(
                        "ALTER TABLE t MODIFY TTL toDateTime(k) WHERE k < 20 SETTINGS materialize_ttl_after_modify = 0");
                Deadline deadline = Deadline.after(Ticker.SYSTEM, Duration.ofMinutes(1));
                while (!late.ask(ROWS).equals("[22]")) {
                    assertThat(!deadline.isPassed() && deadline.sleep(Duration.ofMillis(50)))
                            .as("the background applies the TTL")
                            .isTrue();
                }
            }
        }
    }

    private void dropsWhatTheOtherInserted(TestNode first, TestNode second)
            throws IOException, InterruptedException {
        second.run("INSERT INTO t VALUES (1), (2)", "INSERT INTO t VALUES (3)", "INSERT INTO t VALUES (11)");
        first.run("ALTER TABLE t DROP PARTITION 1 SETTINGS alter_sync = 2");
        assertThat(second.ask(ROWS)).isEqualTo("[2,3]");
        String part = second.ask("SELECT name FROM system.parts WHERE table = 't' AND partition_id = '3' AND active");
        first.run("ALTER TABLE t DROP PART '" + part + "' SETTINGS alter_sync = 2");
        assertThat(second.ask("TRUNCATE t SETTINGS readonly = 1")).startsWith("Code: 164.");
        assertThat(second.ask(ROWS)).isEqualTo("[2]");
        first.run("INSERT INTO t VALUES (1), (2)", "INSERT INTO t VALUES (3)");
        second.run("INSERT INTO t VALUES (1), (2)", "SYSTEM SYNC REPLICA t");
        assertThat(second.ask(ROWS)).isEqualTo("[1,2,3]");
    }
}
