package io.millrace.server.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.coordination.time.Ticker;
import io.millrace.server.main.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Merges on two whole nodes. */
final class MergesIT {
    private static final int INSERTS = 80;
    /** Readers without a pause would leave the inserts and merges little of two cores. */
    private static final Duration READ_PAUSE = Duration.ofMillis(20);

    @TempDir
    private static Path dir;
    private static EmbeddedZooKeeper zooKeeper;
    private static TestNode first;
    private static TestNode second;

    @BeforeAll
    static void start() throws Exception {
        zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
        first = start("n1");
        second = start("n2");
    }

    private static TestNode start(String name) throws Exception {
        TestNode node = TestNode.member(dir.resolve(name), name, zooKeeper, "");
        node.await("SELECT 1", "1");
        return node;
    }

    @AfterAll
    static void stop() throws Exception {
        second.close();
        first.close();
        zooKeeper.close();
    }

    private static Set<String> readUntil(AtomicBoolean isDone, TestNode node) throws Exception {
        Set<String> seen = Set.of();
        boolean isLast = false;
        while (!isLast) {
            isLast = isDone.get();
            List<String> rows = node.ask("SELECT id FROM t").lines().toList();
            Set<String> distinct = Set.copyOf(rows);
            assertThat(rows).as("each row once").hasSameSizeAs(distinct);
            assertThat(seen.stream().filter(id -> !distinct.contains(id))).as("rows missing from %s", rows).isEmpty();
            seen = distinct;
            Ticker.SYSTEM.sleep(READ_PAUSE);
        }
        return seen;
    }

    @Test
    void readersSeeEachRowOnceWhileBothNodesInsertAndMerge() throws Exception {
        first.run("CREATE TABLE t (id UInt32) ENGINE = MergeTree PARTITION BY id % 2 ORDER BY id % 7");
        AtomicBoolean isDone = new AtomicBoolean();
        try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
            List<Future<Set<String>>> readers = Stream.of(first, second)
                    .map(node -> threads.submit(() -> readUntil(isDone, node)))
                    .toList();
            try {
                insertAndMerge();
            } finally {
                isDone.set(true);
            }
            for (Future<Set<String>> reader : readers) {
                assertThat(reader.get()).hasSize(INSERTS);
            }
        }
        String parts = "SELECT name, hash_of_all_files FROM system.parts WHERE active AND table = 't' ORDER BY name";
        assertThat(first.ask(parts)).isEqualTo(second.ask(parts)).hasLineCount(2);
        first.run("DETACH TABLE t", "ATTACH TABLE t", "OPTIMIZE TABLE t FINAL");
        assertThat(first.ask("SELECT countIf(twice = id * 2) FROM t")).isEqualTo(String.valueOf(INSERTS));
    }

    private static void insertAndMerge() throws Exception {
        for (int id = 0; id < INSERTS; id++) {
            TestNode node = id % 3 == 0 ? first : second;
            node.run("INSERT INTO t (id) VALUES (" + id + ")");
            assertThat(node.ask("SELECT count() FROM t WHERE id = " + id)).isEqualTo("1");
            if (id == INSERTS / 2) {
                node.run("ALTER TABLE t ADD COLUMN twice UInt32 DEFAULT id * 2");
            }
        }
        first.await("SELECT count() < 25, sum(rows) FROM system.parts WHERE active AND table = 't'", "1\t" + INSERTS);
        second.run("OPTIMIZE TABLE t FINAL");
        first.run("SYSTEM SYNC REPLICA t");
    }

    @Test
    void insertsAreDelayedThenRefusedUntilMergesGoOn() throws Exception {
        first.run(
                "CREATE TABLE crowded (p UInt8) ENGINE = MergeTree PARTITION BY p ORDER BY p SETTINGS parts_to_delay_insert = 2, parts_to_throw_insert = 3",
                "SYSTEM STOP MERGES crowded");
        second.run("SYSTEM STOP MERGES crowded");
        String insert = "INSERT INTO crowded VALUES (1)";
        first.run(insert, insert, insert, "INSERT INTO crowded VALUES (2)");
        assertThat(first.ask(insert)).contains("Code: 252",
                "Too many parts (3) in partition 1 of table default.crowded");
        assertThat(first.ask("SELECT value FROM system.events WHERE event IN ('DelayedInserts', 'RejectedInserts')"))
                .isEqualTo("1\n1");
        first.run("SYSTEM START MERGES");
        second.run("SYSTEM START MERGES");
        first.await(insert, "");
        assertThat(first.ask("SELECT count() FROM crowded")).isEqualTo("5");
    }

    @Test
    void partsThatCannotBeMergedDoNotHoldInsertsBack() throws Exception {
        String insert = "INSERT INTO large VALUES (1)";
        first.run(
                "CREATE TABLE large (p UInt8) ENGINE = MergeTree ORDER BY p SETTINGS parts_to_throw_insert = 2, max_bytes_to_merge_at_max_space_in_pool = 1",
                insert, insert, insert, insert);
    }

    @Test
    void aRunningMergeIsShownAndCanBeStopped() throws Exception {
        // Computing the added column makes the merge slow.
        first.run("CREATE TABLE slow (id UInt32) ENGINE = MergeTree ORDER BY id",
                "INSERT INTO slow SELECT number FROM numbers(1000000)",
                "ALTER TABLE slow ADD COLUMN s UInt64 DEFAULT arraySum(arrayMap(x -> cityHash64(toString(x + id)), range(50)))");
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<String> optimize = thread.submit(() -> first.ask("OPTIMIZE TABLE slow FINAL"));
            first.await(
                    "SELECT partition_id, num_parts, total_size_marks, rows_read > 0, progress < 1 FROM system.merges WHERE table = 'slow'",
                    "all\t1\t123\t1\t1");
            first.run("SYSTEM STOP MERGES slow");
            assertThat(optimize.get()).contains("Code: 236");
        }
        assertThat(first.ask("SELECT level, rows FROM system.parts WHERE active AND table = 'slow'"))
                .isEqualTo("0\t1000000");
        assertThat(first.ask("SELECT count() FROM system.merges WHERE table = 'slow'")).isEqualTo("0");
    }
}
