package io.millrace.clustertests.cell;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A node dies in the flush of a batch, and the clients repeat their inserts on another node. */
final class AsyncInsertCells {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String FLUSH = "SYSTEM FLUSH ASYNC INSERT QUEUE";

    private AsyncInsertCells() {}

    static List<Cell> all() {
        return Stream.of("insert.1.after", "commit.3.before", "commit.3.after")
                .map(failpoint -> new Cell("B1." + failpoint,
                        "kill -9 at " + failpoint + " of a batch of asynchronous inserts", false,
                        (rig, random) -> killed(rig, rig.nodes().get(random.nextInt(rig.nodes().size())), failpoint)))
                .toList();
    }

    private static void insertUpTo(Node node, int last) throws IOException, InterruptedException {
        for (int row = 1; row <= last; row++) {
            node.sql()
                    .run("INSERT INTO gathered SETTINGS async_insert = 1, wait_for_async_insert = 0,"
                            + " async_insert_use_adaptive_busy_timeout = 0, async_insert_busy_timeout_ms = 600000 VALUES ("
                            + row + ")");
        }
        assertThat(node.sql().number("SELECT length(entries.bytes) FROM system.asynchronous_inserts")).isEqualTo(last);
    }

    private static void killed(Rig rig, Node victim, String failpoint) throws Exception {
        Node other = rig.others(victim).getFirst();
        other.sql().run("CREATE TABLE gathered (n UInt64) ENGINE = ReplicatedMergeTree ORDER BY n");
        other.sql()
                .run("CREATE MATERIALIZED VIEW gathered_mv ENGINE = ReplicatedMergeTree ORDER BY n AS SELECT n FROM gathered");
        rig.settle(); // so that no block from Kafka reaches the failpoint
        insertUpTo(victim, 3);
        MergeCells.dieIn(rig, victim, FLUSH, failpoint);
        insertUpTo(other, 5);
        other.sql().run(FLUSH);
        rig.comeBack(victim);
        for (String table : List.of("gathered_mv", "gathered")) {
            for (Node node : rig.nodes()) {
                Await.untilRight(node + " has all parts of " + table, TIMEOUT,
                        () -> node.sql().number("SELECT sum(queue_size) FROM system.replicas") == 0
                                && node.sql().number("SELECT uniqExact(n) FROM " + table) == 5,
                        () -> node.explain(20));
                assertThat(node.sql().number("SELECT count() FROM " + table)).isEqualTo(5);
            }
            other.sql().run("DROP TABLE " + table + " SYNC");
        }
    }
}
