package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.zookeeper.CuratorZnodes;
import io.millrace.coordination.zookeeper.ZooKeeperConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole nodes that join when the statements that made the tables are no longer in the DDL log. */
final class NewNodeIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** More than a node applies before it tells so. */
    private static final int STATEMENTS = 120;

    @TempDir
    private Path dir;

    private TestNode start(String name, String data, EmbeddedZooKeeper zooKeeper) throws IOException {
        return TestNode.member(dir.resolve(data), name, zooKeeper, "test: {kept_entries: 5, chore_interval_ms: 50}");
    }

    @Test
    void newAndEmptiedNodesHaveTablesAndRowsOfBeforeTheTruncation() throws Exception {
        try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
                TestNode first = start("n1", "first", zooKeeper)) {
            assertThat(first.ask("CREATE TABLE before (a UInt8) ENGINE = MergeTree ORDER BY a")).isEmpty();
            assertThat(first.ask("INSERT INTO before VALUES (1)")).isEmpty();
            assertThat(first.ask("ALTER TABLE before ADD COLUMN b String DEFAULT 'none'")).isEmpty();
            assertThat(first.ask("RENAME TABLE before TO t")).isEmpty();
            assertThat(first.ask("INSERT INTO t VALUES (2, 'two')")).isEmpty();
            assertThat(first.ask("CREATE VIEW v AS SELECT a, b FROM t")).isEmpty();
            for (int i = 0; i < STATEMENTS; i += 2) {
                assertThat(first.ask("CREATE TABLE short (a UInt8) ENGINE = Null")).isEmpty();
                assertThat(first.ask("DROP TABLE short")).isEmpty();
            }
            awaitTruncation(zooKeeper);
            try (TestNode second = start("n2", "second", zooKeeper)) {
                awaitSame(first, second, "1\tnone\n2\ttwo");
                assertThat(second.ask("INSERT INTO t VALUES (3, 'three')")).isEmpty();
                assertThat(second.ask("ALTER TABLE t ADD COLUMN c UInt8")).isEmpty();
            }
            try (TestNode emptied = start("n2", "emptied", zooKeeper)) {
                awaitSame(first, emptied, "1\tnone\n2\ttwo\n3\tthree");
            }
        }
    }

    @Test
    void aNewNodeHoldsQueriesBackAndCanDropAStoppedReplica() throws Exception {
        try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
                CuratorZnodes znodes = CuratorZnodes.connect(ZooKeeperConfig.of(zooKeeper.connectString()),
                        Ticker.SYSTEM)) {
            try (TestNode first = start("n1", "first", zooKeeper)) {
                assertThat(first
                        .ask("CREATE TABLE t (a UInt64) ENGINE = ReplicatedMergeTree('/x/t', '{replica}') ORDER BY a"))
                        .isEmpty();
                // A smaller block is also kept as a copy, from which the node would repair the part between two checks.
                assertThat(first.ask("INSERT INTO t SELECT cityHash64(number) FROM numbers(50000)")).isEmpty();
                assertThat(first.ask("CHECK TABLE t")).isEqualTo("all_0_0_0\t1");
                Files.write(Path.of(first.ask("SELECT path FROM system.parts")), new byte[] {-1, -1},
                        StandardOpenOption.WRITE);
                assertThat(first.ask("CHECK TABLE t")).startsWith("all_0_0_0\t0\tpart all_0_0_0 ");
                assertThat(first.ask("CHECK TABLE t SETTINGS check_query_single_value_result = 1")).isEqualTo("0");
                assertThat(first.ask("SYSTEM DROP REPLICA 'n1'")).contains("Code: 305");
            }
            try (TestNode second = start("n2", "second", zooKeeper)) {
                second.await("SELECT is_filling, oldest_part_to_get, replica_is_active FROM system.replicas",
                        "1\tall_0_0_0\t{'n1':0,'n2':1}");
                assertThat(second.ask("SELECT position, new_part_name, source_replica FROM system.replication_queue"))
                        .isEqualTo("0\tall_0_0_0\tn1");
                assertThat(second.ask("SELECT count() FROM t SETTINGS max_execution_time = 0.1"))
                        .contains("Code: 159");
                assertThat(second.ask("SYSTEM DROP REPLICA 'n1' FROM ZKPATH '/x/u'")).contains("Code: 305");
                assertThat(second.ask("SYSTEM DROP REPLICA 'n1' FROM ZKPATH '/x/t'")).isEmpty();
                assertThat(znodes.children("/x/t/replicas")).containsExactly("n2");
                assertThat(znodes.children("/writers")).hasSize(2);
                assertThat(second.ask("SYSTEM DROP REPLICA 'n1'")).isEmpty();
                assertThat(znodes.children("/writers")).containsExactly("n2");
            }
        }
    }

    private void awaitSame(TestNode first, TestNode other, String rows) throws IOException, InterruptedException {
        first.await("SELECT * FROM v ORDER BY a", rows);
        other.await("SELECT * FROM v ORDER BY a", rows);
        assertThat(other.ask("SHOW CREATE TABLE t")).isEqualTo(first.ask("SHOW CREATE TABLE t"));
        assertThat(other.ask("SHOW TABLES")).isEqualTo("t\nv");
    }

    private static void awaitTruncation(EmbeddedZooKeeper zooKeeper) throws InterruptedException {
        try (CuratorZnodes znodes = CuratorZnodes.connect(ZooKeeperConfig.of(zooKeeper.connectString()),
                Ticker.SYSTEM)) {
            long endNs = System.nanoTime() + TIMEOUT.toNanos();
            while (znodes.children("/ddl/log").size() > STATEMENTS / 2 && System.nanoTime() < endNs) {
                Thread.sleep(50);
            }
            assertThat(znodes.children("/ddl/log")).hasSizeLessThan(STATEMENTS / 2).contains("log-0000000000");
            assertThat(znodes.children("/ddl/log")).doesNotContain("log-0000000001");
        }
    }
}
