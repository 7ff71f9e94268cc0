package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.memory.ZnodeCall;
import io.millrace.coordination.thread.Threads;
import io.millrace.storage.memory.DiskStep;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.store.MetaSpace;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.StoreBatch;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.PartSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a small block costs in syncs and requests, and that it outlives a power failure all the same. */
final class SmallCommitTest {
    private static final Set<DiskStep> SYNCS = EnumSet.of(DiskStep.SYNC_FILE, DiskStep.SYNC_DIRECTORY,
            DiskStep.SYNC_RECORDS, DiskStep.INGEST, DiskStep.MOVE);

    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));
    /** For each sync, how many requests ZooKeeper had got by then. */
    private final List<Long> syncs = new CopyOnWriteArrayList<>();
    private final MemoryDisk disk = new MemoryDisk("memory", step -> {
        if (SYNCS.contains(step)) {
            syncs.add(requestCount());
        }
    });
    private final ReplicaRig rig = start(disk);
    private long nextOffset;

    private ReplicaRig start(MemoryDisk on) {
        ReplicaRig started = new ReplicaRig(zooKeeper, "a", on);
        started.store.useSecondLayout();
        started.follow();
        return started;
    }

    private long requestCount() {
        return zooKeeper.callCounts().values().stream().mapToLong(count -> count).sum();
    }

    private InsertRows fromKafka(int count) {
        InsertRows rows = ReplicaRig.rows(nextOffset, count);
        nextOffset += count;
        return new InsertRows(rows.block(), rows.partitions(), rows.sortKey(),
                List.of(new SourceRange("id", "topic", 0, nextOffset - count, nextOffset)));
    }

    private static void verifyAll(ReplicaRig node, long rowCount) {
        try (PartSnapshot snapshot = node.table.storage().snapshot()) {
            assertThat(snapshot.wholeRowCount()).contains(rowCount);
            snapshot.parts().forEach(part -> part.stored().verifyFile());
        }
    }

    @Test
    void aSmallBlockIsVisibleAfterTwoSyncsAndOneRequest() {
        rig.insert(rig.table, fromKafka(10));
        List<ZnodeCall.Kind> requests = new ArrayList<>();
        rig.breakAt(call -> !requests.add(call.kind()));
        for (int block = 2; block <= 4; block++) {
            syncs.clear();
            requests.clear();
            rig.insert(10);
            assertThat(requests).startsWith(ZnodeCall.Kind.MULTI).containsOnlyOnce(ZnodeCall.Kind.MULTI);
            // The rig has not waited for the replica, so it has read the log to confirm the commit. A node waits.
            long committed = requestCount();
            rig.follow();

            assertThat(syncs).hasSize(2).endsWith(committed);
            assertThat(rig.table.storage().rowCount()).isEqualTo(10L * block);
        }
    }

    @Test
    void aLargeBlockSyncsItsFileInsteadOfCopyingIt() {
        syncs.clear();
        rig.insert(rig.table, ReplicaRig.rows(new Random(1).longs(20_000).toArray()));
        assertThat(syncs).hasSize(4);
        assertThat(rig.store.space("unsynced").scan("")).isEmpty();
    }

    @Test
    void anEntryOfAnotherWriterComesBeforeTheOwnOne() {
        ReplicaRig other = ReplicaRig.following(zooKeeper, "b");
        other.insert(5);
        rig.insert(7);
        rig.follow();
        other.follow();
        assertThat(rig.table.storage().partSet()).extracting(part -> part.fact().rowCount()).containsExactly(5L, 7L);
        assertThat(rig.table.view().stateHash()).isEqualTo(other.table.view().stateHash());
    }

    @Test
    void theWatchThatComesBeforeTheReplyDoesNotMakeTheOwnerReadTheLogButNotForLong() {
        ReplicaRig.following(zooKeeper, "b").insert(5);
        rig.table.own().commitBegins();
        assertThat(rig.table.doWork()).isZero();
        rig.ticker.advance(OwnEntries.REPLY_WAIT);
        assertThat(rig.table.doWork()).isEqualTo(1);
    }

    @Test
    void unsyncedFilesAreWholeAfterAnyPowerFailure() {
        for (int block = 0; block < 5; block++) {
            rig.insert(rig.table, fromKafka(100));
        }
        rig.insert(3); // committed, and not applied
        for (int seed = 0; seed < 20; seed++) {
            MemoryDisk once = disk.takenOver(new Random(seed));
            verifyAll(start(once), 503);
            verifyAll(start(once.takenOver(new Random(seed))), 503);
        }
    }

    @Test
    void aCopyGoesWhenItsFileIsSyncedOrItsPartIsDropped() {
        MetaSpace copies = rig.store.space("unsynced");
        for (int block = 0; block < 3; block++) {
            rig.insert(rig.table, fromKafka(100));
        }
        List<PartId> parts = rig.table.storage().partSet().stream().map(PartRecord::partId).toList();
        rig.drop(parts.subList(0, 1));
        rig.follow();
        assertThat(copies.scan("")).hasSize(2);
        var _ = rig.table.storage().index().describe(parts.get(1)).orElseThrow().stored().syncedFile();
        assertThat(copies.scan("")).containsOnlyKeys(parts.get(2).toString());
        rig.store.pending().ingestDue(Duration.ZERO);
        assertThat(copies.scan("")).isEmpty();

        copies.put("00000000000000000000000000000001", new byte[1]); // of no part; it also syncs the deletions
        for (int seed = 0; seed < 10; seed++) {
            ReplicaRig next = start(disk.takenOver(new Random(seed)));
            verifyAll(next, 200);
            assertThat(next.store.space("unsynced").scan("")).isEmpty();
        }
    }

    @Test
    void otherEntriesArePublishedAtOnceAlsoBetweenBlocksFromKafka() {
        ReplicaRig other = ReplicaRig.following(zooKeeper, "b");
        rig.insert(rig.table, fromKafka(1));
        rig.drop(List.of(rig.table.storage().partSet().getFirst().partId()));
        rig.follow();
        long drop = rig.table.view().appliedIndex();
        rig.insert(rig.table, fromKafka(1));
        other.follow();
        rig.insert(rig.table, fromKafka(1));
        other.follow();
        assertThat(rig.table.reportedIndex()).isEqualTo(drop);
        assertThat(rig.table.registry().list()).allMatch(each -> each.state().appliedIndex() >= drop);
    }

    @Test
    void aStreamOfBlocksPublishesItsProgressOnceASecondAndSeesAReplicaThatFallsBehind() {
        ReplicaRig other = ReplicaRig.following(zooKeeper, "b");
        other.ephemerals.round();
        long writesBefore = zooKeeper.callCounts().get(ZnodeCall.Kind.MULTI);
        stream(200, () -> {});
        assertThat(zooKeeper.callCounts().get(ZnodeCall.Kind.MULTI) - writesBefore).isEqualTo(200 + 20);
        assertThat(rig.table.laggingPeer()).contains("b");

        stream(120, () -> {
            other.ticker.advance(Duration.ofMillis(100));
            other.follow();
        });
        assertThat(rig.table.laggingPeer()).isEmpty();
    }

    private void stream(int blockCount, Runnable afterEach) {
        for (int block = 0; block < blockCount; block++) {
            rig.ticker.advance(Duration.ofMillis(100));
            rig.insert(rig.table, fromKafka(1));
            afterEach.run();
        }
    }

    /** The clock stands still, so no table gives up waiting for the others. */
    private List<Future<?>> writeTogether(int tableCount, int leavingCount) {
        SharedBatch shared = new SharedBatch(rig.store, rig.ticker, Threads.PLATFORM.newSignal(),
                tableCount + leavingCount);
        List<Future<?>> writes = new ArrayList<>();
        try (ExecutorService owners = Executors.newCachedThreadPool()) {
            for (int table = 0; table < tableCount; table++) {
                StoreBatch batch = new StoreBatch().put(rig.store.space("test"), "table " + table, new byte[1]);
                writes.add(owners.submit(() -> shared.write(batch)));
            }
            IntStream.range(0, leavingCount).forEach(_ -> shared.leave());
        }
        return writes;
    }

    @Test
    void theTablesOfOneCommitShareTheirSecondSyncAndItsFailure() {
        syncs.clear();
        assertThat(writeTogether(3, 1)).allMatch(write -> write.state() == Future.State.SUCCESS);
        assertThat(syncs).hasSize(1);
        assertThat(rig.store.space("test").scan("")).hasSize(3);

        disk.setWritesFail(true);
        assertThat(writeTogether(3, 0)).allMatch(write -> write.exceptionNow() instanceof RetriableException);
    }
}
