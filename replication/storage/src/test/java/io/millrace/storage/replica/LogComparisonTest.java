package io.millrace.storage.replica;

import static io.millrace.storage.replica.ReplicaRig.PATH;
import static io.millrace.storage.replica.ReplicaRig.TABLE;
import static io.millrace.storage.replica.ReplicaRig.following;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.rescue.RescueModeException;
import io.millrace.coordination.table.TableSchema;
import io.millrace.coordination.table.Tables;
import io.millrace.storage.store.PartRecord;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A replica meets a log that is not the one it has applied. A second ZooKeeper stands for a restored one. */
final class LogComparisonTest {
    private static final int SEEDS = 60;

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

    /** Inserts and drops, the first an insert. */
    private static ReplicaRig withHistory(MemoryZooKeeper zooKeeper, String name, int entries, Random random) {
        ReplicaRig rig = following(zooKeeper, name);
        for (int i = 0; i < entries; i++) {
            List<PartId> parts = rig.table.storage().partSet().stream().map(PartRecord::partId).toList();
            if (parts.isEmpty() || random.nextBoolean()) {
                rig.insert(1);
            } else {
                rig.drop(List.of(parts.get(random.nextInt(parts.size()))));
            }
            rig.follow();
        }
        return rig;
    }

    @Test
    void itsOwnLogIsKnownAgainAndAnotherIsNot() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            MemoryZooKeeper own = newZooKeeper();
            MemoryZooKeeper other = newZooKeeper();
            ReplicaRig a = withHistory(own, "a", 1 + random.nextInt(8), random);
            assertThat(a.table.differenceFromLog()).as("seed %d", seed).isEmpty();
            boolean hasRows = !a.table.storage().partSet().isEmpty();
            long applied = a.table.view().appliedIndex();
            withInserts(other, "b", random.nextInt(12)); // shorter, as long, or longer
            ReplicaRig moved = restart(a, other);
            assertThat(moved.fence.rescue().isOn()).as("seed %d", seed).isTrue();
            assertThat(moved.table.view().appliedIndex()).isEqualTo(applied);
            assertThat(moved.table.storage().rowCount() > 0).isEqualTo(hasRows);
        }
    }

    @Test
    void aLogThatEndsWithDropsIsJudgedByWhatCameBefore() {
        ReplicaRig b = withInserts(restored, "b", 2);
        b.drop(List.of(b.table.storage().partSet().getFirst().partId()));
        assertThat(restart(withInserts(zooKeeper, "a", 3), restored).fence.rescue().message().orElseThrow())
                .contains("has other entries up to 2");
    }

    @Test
    void aLogThatWasRestoredAndThenTruncatedIsNoticedByWhatWasPublished() {
        ReplicaRig a = withInserts(zooKeeper, "a", 4);
        withInserts(restored, "a", 1).znodes.close();
        ReplicaRig b = withInserts(restored, "b", 9);
        assertThat(b.table.log().truncateBelow(8)).isPositive();
        assertThat(restart(a, restored).fence.rescue().message().orElseThrow())
                .contains("at entry 0, although it had published 2");
    }

    @Test
    void anInsertAtAnIndexThatWasAppliedBeforeIsNotAcknowledged() {
        ReplicaRig a = withInserts(zooKeeper, "a", 2);
        Tables tables = new Tables(zooKeeper.connect());
        tables.drop(PATH);
        assertThat(tables.create(PATH, TABLE.toString(), new TableSchema(0, "a UInt64"))).isTrue();
        assertThatThrownBy(() -> a.insert(5)).isInstanceOf(RescueModeException.class)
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
        tables.drop(PATH);
        assertThat(tables.create(PATH, TABLE.toString(), new TableSchema(0, "a UInt64"))).isTrue();
        assertThat(a.table.differenceFromLog().orElseThrow()).contains("ends before entry 0");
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
