package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.storage.partition.StagedParts;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.RowPartitions;
import io.millrace.storage.table.TableStorage;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What readers see while all rows of a table are swapped. The old rows are 7, and each new part has 10. */
final class SwapTest {
    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));
    private final ReplicaRig a = ReplicaRig.following(zooKeeper, "a");
    private final ReplicaRig b = ReplicaRig.following(zooKeeper, "b");

    @BeforeEach
    void fill() {
        a.insert(7);
        a.follow();
        fetchAll(b);
    }

    private void swap(int partCount) {
        try (StagedParts parts = new StagedParts(a.context)) {
            parts.swap(a.table);
            for (int i = 0; i < partCount; i++) {
                InsertRows rows = ReplicaRig.rows(0, 10);
                parts.add(a.table,
                        new InsertRows(rows.block(), RowPartitions.single("p" + i % 2), rows.sortKey(), List.of()));
            }
            a.fence.writeOnce(parts.plan());
        }
    }

    private void fetchAll(ReplicaRig rig) {
        rig.fetchFrom(a);
        rig.follow();
        rig.fetch();
        rig.follow();
    }

    private static long rows(ReplicaRig rig) {
        TableStorage storage = rig.table.storage();
        assertThat(storage.swap().isReadable()).isTrue();
        try (PartSnapshot snapshot = storage.snapshot()) {
            assertThat(storage.rowCount()).isEqualTo(snapshot.rowCount());
            return snapshot.rowCount();
        }
    }

    @Test
    void oldRowsStayUntilTheLastNewPartIsHere() {
        swap(3);
        a.follow();
        assertThat(rows(a)).isEqualTo(30);
        AtomicInteger fetches = new AtomicInteger();
        b.whileFetching(_ -> b.cutTransfersAfter(fetches.incrementAndGet() == 3 ? 0 : -1));
        fetchAll(b);
        assertThat(b.table.storage().knownPartCount()).isEqualTo(1);
        assertThat(rows(b)).isEqualTo(7);

        swap(2);
        a.follow();
        b.follow();
        assertThat(rows(b)).isEqualTo(7);
        b.cutTransfersAfter(-1);
        fetchAll(b);
        assertThat(rows(b)).isEqualTo(20);
        assertThat(b.store.heldParts(ReplicaRig.TABLE)).hasSize(2);
        assertThat(b.table.view().stateHash()).isEqualTo(a.table.view().stateHash());
    }

    @Test
    void aSwapThatIsReadInTwoBatchesShowsAtOnce() {
        swap(201);
        assertThat(a.table.doWork()).isEqualTo(200);
        assertThat(rows(a)).isEqualTo(7);
        assertThat(a.table.state()).isEmpty();
        a.follow();
        assertThat(rows(a)).isEqualTo(2010);
    }

    @Test
    void anEmptySwapAlsoDropsWhatCameInTheSameBatch() {
        a.insert(5);
        swap(0);
        for (ReplicaRig rig : List.of(a, b)) {
            rig.follow();
            assertThat(rows(rig)).isZero();
            assertThat(rig.store.heldParts(ReplicaRig.TABLE)).isEmpty();
        }
    }

    @Test
    void aCloneOverASwapKeepsTheOldRows() {
        swap(2);
        a.follow();
        assertThat(a.table.log().truncateBelow(a.table.view().appliedIndex())).isPositive();
        b.follow();
        assertThat(b.table.storage().knownPartCount()).isEqualTo(2);
        assertThat(rows(b)).isEqualTo(7);
        fetchAll(b);
        assertThat(rows(b)).isEqualTo(20);
    }

    @Test
    void aReplicaWithoutTheOldRowsIsClosedToReaders() {
        swap(2);
        a.follow();
        b.follow();
        assertThat(b.store.space("swaps").get(ReplicaRig.TABLE.toString())).asHexString().isEqualTo("0000000000000004");
        b.znodes.kill();
        b.disk.crash(new Random(1));
        for (ReplicaRig rig : List.of(new ReplicaRig(zooKeeper, "b", b.disk), new ReplicaRig(zooKeeper, "new"))) {
            rig.follow();
            assertThat(rig.table.firstFill().isReadable()).as(rig.name).isFalse();
            fetchAll(rig);
            assertThat(rows(rig)).isEqualTo(20);
            assertThat(rig.disk.parts()).hasSize(2);
            assertThat(rig.store.space("swaps").get(ReplicaRig.TABLE.toString())).isNull();
        }
    }
}
