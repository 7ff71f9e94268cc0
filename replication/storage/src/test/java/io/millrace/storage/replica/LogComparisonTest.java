package io.millrace.storage.replica;

import static io.millrace.storage.replica.ReplicaRig.PATH;
import static io.millrace.storage.replica.ReplicaRig.TABLE;
import static io.millrace.storage.replica.ReplicaRig.following;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.table.TableSchema;
import io.millrace.coordination.table.Tables;
import io.millrace.storage.store.PartRecord;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica meets a log that is not the one it has applied. A second ZooKeeper stands for a restored one. */
final class LogComparisonTest {
    private static final int SEEDS = 200;

    private final MemoryZooKeeper zooKeeper = newZooKeeper();
    private final MemoryZooKeeper restored = newZooKeeper();

    private static MemoryZooKeeper newZooKeeper() {
        return new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));
    }

    private static ReplicaRig withInserts(MemoryZooKeeper zooKeeper, String name, int count) {
        ReplicaRig rig = following(zooKeeper, name);
        for (int i = 0; i < count; i++) {
            rig.insert(10);
            rig.follow();
        }
        return rig;
    }

    private static ReplicaRig restart(ReplicaRig before, MemoryZooKeeper zooKeeper) {
        before.znodes.close();
        ReplicaRig rig = new ReplicaRig(zooKeeper, before.name, before.disk.takenOver(new Random(0)));
        rig.follow();
        return rig;
    }

    /** Adds inserts, drops and merges. A merge's result has no file, which the comparison does not need. */
    private static void addHistory(ReplicaRig rig, int entries, Random random) {
        for (int i = 0; i < entries; i++) {
            List<PartFact> parts = partSet(rig);
            int kind = random.nextInt(3);
            if (kind == 1 && !parts.isEmpty()) {
                rig.drop(List.of(parts.get(random.nextInt(parts.size())).partId()));
            } else if (kind == 2 && parts.size() > 1) {
                merge(rig, parts.get(parts.size() - 2), parts.getLast(), new PartId(random.nextLong(), i));
            } else {
                rig.insert(1);
            }
            rig.follow();
            rig.table.standing().compareWithLog();
            assertThat(rig.table.standing().foreignLog()).isEmpty();
        }
    }

    private static void merge(ReplicaRig rig, PartFact first, PartFact second, PartId id) {
        PartFact result = new PartFact(id, first.tablePartition(), first.rowCount() + second.rowCount(), 1,
                first.contentChecksum(), first.fileChecksum(), Math.max(first.level(), second.level()) + 1,
                first.minBlock(), second.maxBlock(), 0, List.of());
        LogEntry entry = new LogEntry.PartsReplaced("merge-" + id, rig.name, List.of(first.partId(), second.partId()),
                result);
        rig.log(rig.table, entry);
    }

    private static List<PartFact> partSet(ReplicaRig rig) {
        return rig.table.storage()
                .partSet()
                .stream()
                .map(PartRecord::fact)
                .sorted(Comparator.comparingLong(PartFact::minBlock))
                .toList();
    }

    /** The same name and seed give the same entries. */
    private static ReplicaRig withCommonHistory(MemoryZooKeeper zooKeeper, int seed) {
        ReplicaRig rig = following(zooKeeper, "a");
        addHistory(rig, 1 + seed % 5, new Random(seed));
        return rig;
    }

    @Test
    void aLogThatHasPartedFromItsOwnIsNoticedWheneverEitherHasNewParts() {
        int noticed = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(-1 - seed);
            MemoryZooKeeper other = newZooKeeper();
            ReplicaRig a = withCommonHistory(newZooKeeper(), seed);
            withCommonHistory(other, seed).znodes.close();
            ReplicaRig b = following(other, "b");
            List<PartFact> common = partSet(a);
            int entries = 1 + random.nextInt(6);
            addHistory(a, entries, random);
            addHistory(b, entries, random);
            boolean hasNewParts = !common.containsAll(partSet(a)) || !common.containsAll(partSet(b));
            addHistory(b, random.nextInt(3), random);
            if (hasNewParts) {
                noticed++;
                assertThat(restart(a, other).table.standing().foreignLog()).as("seed %d", seed).isPresent();
            }
        }
        assertThat(noticed).isGreaterThan(SEEDS / 2);
    }

    @Test
    void aLogThatEndsWithDropsIsJudgedByWhatCameBefore() {
        ReplicaRig b = withInserts(restored, "b", 2);
        b.drop(List.of(b.table.storage().partSet().getFirst().partId()));
        assertThat(restart(withInserts(zooKeeper, "a", 3), restored).table.standing().foreignLog().orElseThrow())
                .contains("has other entries up to 2");
    }

    @Test
    void aLogThatWasRestoredAndThenTruncatedIsNoticedByWhatWasPublished() {
        ReplicaRig a = withInserts(zooKeeper, "a", 4);
        withInserts(restored, "a", 1).znodes.close();
        ReplicaRig b = withInserts(restored, "b", 9);
        assertThat(b.table.log().truncateBelow(8)).isPositive();
        assertThat(restart(a, restored).table.standing().foreignLog().orElseThrow())
                .contains("at entry 0, although it had published 2");
    }

    @Test
    void anInsertAtAnIndexThatWasAppliedBeforeIsNotAcknowledged() {
        ReplicaRig a = withInserts(zooKeeper, "a", 2);
        Tables tables = new Tables(zooKeeper.connect());
        tables.drop(PATH, TABLE.toString());
        assertThat(tables.create(PATH, TABLE.toString(), new TableSchema(0, "a UInt64"))).isTrue();
        assertThatThrownBy(() -> a.insert(5)).isInstanceOf(UnknownOutcomeException.class)
                .hasMessageContaining("the index 0, although this node has applied that log up to 1");
    }

    @Test
    void aCommitThatOnlyZooKeeperKnowsOfIsAcknowledgedWhenZooKeeperIsBack() {
        ReplicaRig a = following(zooKeeper, "a");
        try (PreparedParts insert = a.prepare(10)) {
            a.breakAt(call -> {
                if (a.table.storage().prepared().getFirst().fact().minBlock() == 0) {
                    throw new RetriableException("no connection");
                }
                return false;
            });
            assertThatThrownBy(() -> insert.commit(List.of())).isInstanceOf(UnknownOutcomeException.class);
            a.breakAt(_ -> false);
            assertThat(insert.commit(List.of())).isInstanceOf(CommitOutcome.Committed.class);
        }
        a.follow();
        assertThat(a.table.storage().rowCount()).isEqualTo(10);
    }

    @Test
    void aCommitThatIsNotAppliedYetCountsToo() {
        ReplicaRig a = following(zooKeeper, "a");
        a.insert(10);
        Tables tables = new Tables(zooKeeper.connect());
        tables.drop(PATH, TABLE.toString());
        assertThat(tables.create(PATH, TABLE.toString(), new TableSchema(0, "a UInt64"))).isTrue();
        a.table.standing().compareWithLog();
        assertThat(a.table.standing().foreignLog().orElseThrow()).contains("ends before entry 0");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void aTableThatIsDroppedWhileItsReplicaRegistersIsNotCreatedAgain(int requestsBefore) {
        ReplicaRig before = withInserts(zooKeeper, "a", 2);
        before.znodes.close();
        ReplicaRig a = new ReplicaRig(zooKeeper, "a", before.disk.takenOver(new Random(0)));
        AtomicInteger requests = new AtomicInteger();
        a.breakAt(_ -> {
            if (requests.getAndIncrement() == requestsBefore) {
                new Tables(zooKeeper.connect()).drop(PATH, TABLE.toString());
            }
            return false;
        });

        a.follow();

        assertThat(requests).hasValueGreaterThan(requestsBefore);
        assertThat(zooKeeper.connect().read(PATH.log())).isEmpty();
    }

    @Test
    void aMissingTableIsNotCreatedAgain() {
        ReplicaRig a = restart(withInserts(zooKeeper, "a", 2), restored);
        assertThat(a.table.view().phase()).isEqualTo(ReplicaPhase.GONE);
        assertThat(restored.read(PATH.log())).isEmpty();
        assertThatThrownBy(() -> a.insert(5)).hasMessageContaining("ZooKeeper has no such table");
        assertThat(a.table.storage().rowCount()).isEqualTo(20);
    }

    @Test
    void aReplicaWithNobodyToCloneTakesNoRows() {
        ReplicaRig a = withInserts(zooKeeper, "a", 1);
        ReplicaRig b = withInserts(zooKeeper, "b", 4);
        assertThat(b.table.log().truncateBelow(3)).isPositive();
        b.znodes.close();
        a.follow();
        assertThatThrownBy(() -> a.insert(5)).isInstanceOf(RetriableException.class)
                .hasMessageContaining("no live replica can give its state");
        assertThat(a.table.firstFill().isReadable()).isTrue();
    }
}
