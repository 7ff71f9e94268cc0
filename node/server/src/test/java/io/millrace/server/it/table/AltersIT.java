package io.millrace.server.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.server.main.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of tables on two whole nodes. The second applies each statement late, so it writes older parts and fetches newer ones. */
final class AltersIT {
    private static final String TOTALS = "SELECT count(), uniqExact(k), countIf(toString(k) = toString(v)) FROM t";

    @TempDir
    private Path dir;

    private TestNode start(String name, EmbeddedZooKeeper zooKeeper) throws IOException {
        return TestNode.member(dir.resolve(name), name, zooKeeper, "test: {failpoints: true, arm: [%s]}"
                .formatted(name.equals("n2") ? "'ddl.3.before=pause:50@every'" : ""));
    }

    @Test
    void noRowIsLostOrDoubled() throws Exception {
        try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
                TestNode first = start("n1", zooKeeper)) {
            String totals;
            try (TestNode second = start("n2", zooKeeper)) {
                first.run(
                        "CREATE TABLE t (k UInt32, v UInt32, x String DEFAULT 'x') ENGINE = ReplicatedReplacingMergeTree('/t/{table}', '{replica}') ORDER BY k");
                int count = altersDuringInserts(first, second);
                totals = count + "\t" + count + "\t" + count;
                expect(first, totals);
                expect(second, totals);
                second.run(
                        "CREATE TABLE s (latest AggregateFunction(sumArgMax, UInt8, UInt8)) ENGINE = AggregatingMergeTree ORDER BY ()",
                        "INSERT INTO s SELECT sumArgMaxState(3, 2)", "INSERT INTO s SELECT sumArgMaxState(50, 1)");
                second.run("CREATE TABLE laps (began Time, took Time64(3)) ENGINE = MergeTree ORDER BY began",
                        "INSERT INTO laps VALUES ('14:05:30', '00:01:02.5')");
                first.run("RENAME TABLE t TO u", "DROP TABLE u");
                combineRows(first, second);
            }
            readsOldPartsAndRefusesWhatWouldBreak(first);
            first.run("UNDROP TABLE u", "CREATE TABLE t (k UInt8) ENGINE = Null", "EXCHANGE TABLES t AND u",
                    "ALTER TABLE t MODIFY COLUMN v Float64", "OPTIMIZE TABLE t FINAL");
            try (TestNode restarted = start("n2", zooKeeper)) {
                expectCombinedRows(restarted);
                expect(restarted, totals);
                restarted.run("INSERT INTO s SELECT sumArgMaxState(4, 2)", "OPTIMIZE TABLE s FINAL");
                assertThat(restarted.ask("SELECT finalizeAggregation(latest) FROM s"))
                        .as("states after a restart and a merge")
                        .isEqualTo("7");
                restarted.run("INSERT INTO laps VALUES ('07:45:00', '100:00:00')", "OPTIMIZE TABLE laps FINAL");
                assertThat(restarted.ask("SELECT * FROM laps")).as("times of day after a restart and a merge")
                        .isEqualTo("07:45:00\t100:00:00.000\n14:05:30\t00:01:02.500");
                first.run("DROP TABLE t",
                        "CREATE TABLE t (k UInt8, v UInt8) ENGINE = ReplicatedReplacingMergeTree('/t/t', '{replica}') ORDER BY k",
                        "INSERT INTO t VALUES (1, 1)");
                expect(restarted, "1\t1\t1");
                assertThat(restarted.ask("SELECT count() FROM system.dropped_tables")).isEqualTo("0");
            }
        }
    }

    /** One replica merges, and the other gets the result. */
    private void combineRows(TestNode first, TestNode second) throws IOException, InterruptedException {
        first.run("CREATE TABLE kept_last (k UInt8, v Nullable(UInt8)) ENGINE = SharedCoalescingMergeTree ORDER BY k",
                "CREATE TABLE kept_live (k UInt8, v UInt8, gone UInt8) ENGINE = ReplacingMergeTree(v, gone) ORDER BY k"
                        + " SETTINGS allow_experimental_replacing_merge_with_cleanup = 1",
                "CREATE TABLE kept AS kept_last ENGINE = Merge(currentDatabase(), '^kept_')",
                "INSERT INTO kept_last VALUES (1, 5)", "INSERT INTO kept_live VALUES (2, 1, 0), (3, 1, 0)");
        second.run("INSERT INTO kept_last VALUES (1, NULL)", "INSERT INTO kept_live VALUES (2, 2, 1)",
                "OPTIMIZE TABLE kept_last FINAL");
        first.run("OPTIMIZE TABLE kept_live FINAL CLEANUP");
        expectCombinedRows(first);
        expectCombinedRows(second);
    }

    private void expectCombinedRows(TestNode node) throws IOException, InterruptedException {
        node.run("SYSTEM SYNC REPLICA kept_last", "SYSTEM SYNC REPLICA kept_live");
        assertThat(node.ask("SELECT k, v FROM kept ORDER BY k")).isEqualTo("1\t5\n3\t1");
    }

    private void expect(TestNode node, String totals) throws IOException, InterruptedException {
        node.run("SYSTEM SYNC REPLICA t");
        assertThat(node.ask(TOTALS)).isEqualTo(totals);
        assertThat(node.ask(TOTALS + " FINAL")).isEqualTo(totals);
    }

    private int altersDuringInserts(TestNode first, TestNode second) throws Exception {
        AtomicInteger count = new AtomicInteger();
        AtomicBoolean isDone = new AtomicBoolean();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<TestNode>> writers = Stream.of(first, second).map(node -> threads.submit(() -> {
                while (!isDone.get()) {
                    // Two blocks, so that an ALTER can come between them.
                    node.run("INSERT INTO t (k, v) SELECT number, number FROM numbers(" + count.getAndAdd(2)
                            + ", 2) SETTINGS max_block_size = 1, min_insert_block_size_rows = 1");
                    assertThat(node.ask("SELECT count() - uniqExact(k), countIf(toString(k) != toString(v)) FROM t"))
                            .isEqualTo("0\t0");
                }
                return node;
            })).toList();
            try {
                for (String command : List.of("MODIFY COLUMN v UInt64", "RENAME COLUMN x TO y",
                        "MODIFY COLUMN v LowCardinality(String) FIRST", "DROP COLUMN y, ADD COLUMN y Date",
                        "ADD COLUMN z Int8, MODIFY ORDER BY (k, z)", "MODIFY COLUMN v Nullable(Int64)",
                        "MODIFY COLUMN v UInt32 DEFAULT 0")) {
                    first.run("ALTER TABLE t " + command);
                }
            } finally {
                isDone.set(true);
            }
            for (Future<TestNode> writer : writers) {
                writer.get();
            }
        }
        assertThat(count.get()).isGreaterThan(4);
        return count.get();
    }

    private void readsOldPartsAndRefusesWhatWouldBreak(TestNode node) throws IOException, InterruptedException {
        node.run("CREATE TABLE old (n Int32, s String) ENGINE = MergeTree ORDER BY tuple()", "SYSTEM STOP MERGES old",
                "INSERT INTO old VALUES (300, 'x')", "ALTER TABLE old MODIFY COLUMN n UInt8",
                "ALTER TABLE old MODIFY COLUMN n Int32");
        assertThat(node.ask("ALTER TABLE old MODIFY COLUMN s UInt8")).contains("does not fit UInt8");
        assertThat(node.ask("SELECT s FROM old WHERE n = 44")).isEqualTo("x");
        node.run("CREATE TABLE source (n Int32) ENGINE = Null",
                "CREATE MATERIALIZED VIEW v TO old AS SELECT n FROM source");
        for (String alter : List.of("old DROP COLUMN n", "old RENAME COLUMN n TO m", "source RENAME COLUMN n TO m",
                "source MODIFY COLUMN n Array(Int32)")) {
            assertThat(node.ask("ALTER TABLE " + alter)).startsWith("Code: 524.").contains("default.v");
        }
    }
}
