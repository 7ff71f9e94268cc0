package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.storage.store.PrepareFailpoints;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.RowPartitions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A new replica fetches many small parts. {@code -Dclone.parts=N} makes it a measurement. */
@Timeout(600)
final class CloneIT {
    private static final int PARTS = Integer.getInteger("clone.parts", 100);
    private static final int PARTS_PER_INSERT = 100;

    @TempDir
    Path dir;

    @Test
    void manyPartsAreTakenInTogether() throws IOException, InterruptedException {
        MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.system());
        AtomicInteger ingests = new AtomicInteger();
        Failpoints counting = name -> ingests.addAndGet(name.equals(PrepareFailpoints.INGEST_AFTER) ? 1 : 0);
        try (TestNode a = new TestNode(zooKeeper, "a", dir.resolve("a"), Failpoints.NONE);
                TestNode b = new TestNode(zooKeeper, "b", dir.resolve("b"), counting)) {
            TableReplica full = a.open();
            for (int from = 0; from < PARTS; from += PARTS_PER_INSERT) {
                insertOneRowParts(a, full, from);
            }
            long startNs = System.nanoTime();
            TableReplica clone = b.open();
            while (clone.storage().rowCount() < PARTS) {
                Thread.sleep(5);
            }
            System.out.printf("clone: %d parts, %.0f a second%n", PARTS, PARTS * 1e9 / (System.nanoTime() - startNs));
            assertThat(clone.storage().rowCount()).isEqualTo(full.storage().rowCount());
            assertThat(ingests.get()).isLessThan(PARTS / 2);
        }
    }

    private static void insertOneRowParts(TestNode node, TableReplica table, int from) {
        InsertRows rows = TestNode.rows(from, PARTS_PER_INSERT);
        RowPartitions each = new RowPartitions(
                IntStream.range(0, PARTS_PER_INSERT).mapToObj(Integer::toString).toList(),
                IntStream.range(0, PARTS_PER_INSERT).toArray());
        InsertTarget target = new InsertTarget(table, new InsertRows(rows.block(), each, rows.sortKey(), List.of()), "",
                0, Optional.empty());
        try (PreparedParts insert = node.inserter.prepare("insert-" + from, List.of(target))) {
            assertThat(insert.commit(List.of())).isInstanceOf(CommitOutcome.Committed.class);
        }
    }
}
