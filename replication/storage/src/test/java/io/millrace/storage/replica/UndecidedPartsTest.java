package io.millrace.storage.replica;

import static io.millrace.storage.replica.ReplicaRig.following;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.commit.TruncatedOutcomeException;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.MutationEvent;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.storage.memory.DiskStep;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartStore;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What becomes of prepared parts, however their commit ended and whoever knows of it. */
final class UndecidedPartsTest {
    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));

    @Test
    void whatWasCommittedHereAndIsGoneFromTheStateThatIsClonedDoesNotStayPrepared() {
        ReplicaRig a = following(zooKeeper, "a");
        ReplicaRig b = following(zooKeeper, "b");
        CommitOutcome.Committed committed = (CommitOutcome.Committed) a.insert(10);
        a.insert(20);
        b.follow();
        List<PartRecord> both = b.table.storage().partSet();
        long first = ((TargetResult.Logged) committed.targets().getFirst()).logIndex();
        PartId gone = both.stream().filter(p -> p.fact().minBlock() == first).findFirst().orElseThrow().partId();
        b.drop(List.of(gone));
        b.follow();
        assertThat(new TableLog(b.znodes, ReplicaRig.PATH).truncateBelow(b.table.view().appliedIndex())).isPositive();
        assertThat(a.table.storage().prepared()).hasSize(2);
        a.fetchFrom(b);
        a.follow();
        a.ticker.advance(Duration.ofSeconds(1));
        var _ = a.table.doWork();
        assertThat(a.table.view().appliedIndex()).isEqualTo(b.table.view().appliedIndex());
        assertThat(a.table.storage().prepared()).isEmpty();
        assertThat(a.disk.parts()).doesNotContain(gone).hasSize(1);
        assertThat(a.table.storage().rowCount()).isEqualTo(20);
    }

    private static MemoryDisk diskThatRecordsNothing(AtomicBoolean isStuck) {
        return new MemoryDisk("stuck", step -> {
            if (isStuck.get() && step == DiskStep.WRITE_RECORDS) {
                throw new RetriableException("injected: no room for a record");
            }
        });
    }

    private static void assertNothingPrepared(ReplicaRig rig) {
        assertThat(rig.table.storage().prepared()).isEmpty();
        assertThat(rig.store.records()).isEmpty();
        assertThat(rig.disk.parts()).isEmpty();
    }

    @Test
    void aPreparedPartThatCannotBeForgottenNowGoesInALaterRound() {
        AtomicBoolean isStuck = new AtomicBoolean();
        ReplicaRig a = new ReplicaRig(zooKeeper, "a", diskThatRecordsNothing(isStuck));
        a.follow();
        PreparedParts insert = a.prepare(10);
        isStuck.set(true);
        insert.close();
        a.follow();
        assertThat(a.disk.parts()).hasSize(1);
        isStuck.set(false);
        a.follow();
        assertNothingPrepared(a);
    }

    @Test
    void whatAClosedReplicaCannotForgetGoesInARoundOfAnother() {
        AtomicBoolean isStuck = new AtomicBoolean();
        ReplicaRig a = new ReplicaRig(zooKeeper, "a", diskThatRecordsNothing(isStuck));
        a.follow();
        TableReplica attachedAgain = a.reopen();
        PreparedParts insert = a.prepare(10); // in the replica that is closed
        isStuck.set(true);
        insert.close();
        assertThat(a.disk.parts()).hasSize(1);
        isStuck.set(false);

        ReplicaRig.follow(attachedAgain);

        assertNothingPrepared(a);
    }

    @Test
    void aStartRemovesWhatWasPreparedAfterTheDropOfAClosedTable() {
        ReplicaRig a = following(zooKeeper, "a");
        a.store.useSecondLayout();
        a.table.close(false);
        a.replicas.close(ReplicaRig.TABLE);
        a.replicas.drop(ReplicaRig.TABLE, ReplicaRig.PATH);
        var _ = a.prepare(10);
        assertThat(a.store.records()).hasSize(1);
        a.store.close();

        try (PartStore restarted = PartStore.open(a.disk.open(), Failpoints.NONE, InstantSource.fixed(Instant.EPOCH))) {
            assertThat(restarted.records()).isEmpty();
        }
        assertThat(a.disk.partsAndPending()).isEmpty();
    }

    @Test
    void whatAnEarlierRunPreparedIsForgottenInALaterRoundWhenItCannotBeNow() {
        AtomicBoolean isStuck = new AtomicBoolean();
        MemoryDisk disk = diskThatRecordsNothing(isStuck);
        ReplicaRig before = new ReplicaRig(zooKeeper, "a", disk);
        before.follow();
        assertThat(before.prepare(10).rowCount()).isEqualTo(10);
        before.store.close();
        ReplicaRig a = new ReplicaRig(zooKeeper, "a", disk);
        isStuck.set(true);
        a.follow();
        assertThat(a.disk.parts()).hasSize(1);
        isStuck.set(false);
        a.follow();
        assertNothingPrepared(a);
    }

    /** A commit that was applied or not, while ZooKeeper was away for longer than anybody waited. */
    private static PartId giveUp(ReplicaRig rig, MultiFault first) {
        AtomicInteger sent = new AtomicInteger();
        rig.znodes.injectFaults(_ -> sent.getAndIncrement() == 0 ? first : MultiFault.NOT_SENT);
        assertThatThrownBy(() -> rig.insert(10)).isInstanceOf(UnknownOutcomeException.class);
        rig.znodes.injectFaults(_ -> MultiFault.NONE);
        return rig.table.storage().prepared().getFirst().partId();
    }

    @Test
    void whatWasCommittedUnnoticedAndIsGoneFromTheStateThatIsClonedDoesNotStayPrepared() {
        ReplicaRig a = following(zooKeeper, "a");
        ReplicaRig b = following(zooKeeper, "b");
        PartId gone = giveUp(a, MultiFault.LOST_AFTER_APPLY);
        b.follow();
        b.drop(List.of(gone));
        b.insert(20);
        b.follow();
        assertThat(new TableLog(b.znodes, ReplicaRig.PATH).truncateBelow(b.table.view().appliedIndex())).isPositive();
        a.fetchFrom(b);
        a.follow();
        a.ticker.advance(Duration.ofSeconds(1));
        var _ = a.table.doWork();
        assertThat(a.table.view().appliedIndex()).isEqualTo(b.table.view().appliedIndex());
        assertThat(a.table.storage().prepared()).isEmpty();
        assertThat(a.disk.parts()).doesNotContain(gone);
    }

    @Test
    void aPartWhoseReplyAndEntryAreBothLostGetsItsBlockNumberFromTheStateThatIsCloned() {
        ReplicaRig a = following(zooKeeper, "a");
        ReplicaRig b = following(zooKeeper, "b");
        try (PreparedParts insert = a.prepare(List.of(a.table), new BlockHash(1, 2))) {
            AtomicInteger sent = new AtomicInteger();
            a.znodes.injectFaults(
                    _ -> sent.getAndIncrement() == 0 ? MultiFault.LOST_AFTER_APPLY : MultiFault.NOT_SENT);
            assertThatThrownBy(() -> insert.commit(List.of())).isInstanceOf(UnknownOutcomeException.class);
            a.znodes.injectFaults(_ -> MultiFault.NONE);
            b.insert(20);
            b.insert(30);
            b.follow();
            assertThat(new TableLog(b.znodes, ReplicaRig.PATH).truncateBelow(b.table.view().appliedIndex()))
                    .isEqualTo(2);
            assertThat(insert.commit(List.of())).isInstanceOf(CommitOutcome.Committed.class);
        }

        a.fetchFrom(b);
        a.follow();
        a.ticker.advance(Duration.ofSeconds(1));
        var _ = a.table.doWork();

        assertThat(a.table.storage().partSet()).extracting(part -> part.fact().name() + ":" + part.fact().rowCount())
                .containsExactly("all_0_0_0:10", "all_1_1_0:20", "all_2_2_0:30");
        assertThat(a.table.storage().rowCount()).as("its own part is local").isEqualTo(10);
    }

    @ParameterizedTest
    @CsvSource({"1, 10", "102, 0"})
    void aCommittedPartStandsInAfterACloneUnlessTheOthersHaveForgottenAMutation(int mutationCount, int shownRows) {
        ReplicaRig a = following(zooKeeper, "a");
        ReplicaRig b = following(zooKeeper, "b");
        b.drop(List.of()); // so a cannot apply its own entry without reading the log
        a.insert(10);
        b.follow();
        PartFact source = b.table.storage().partSet().getFirst().fact();
        for (int i = 0; i < mutationCount; i++) {
            b.log(b.table, new LogEntry.MutationChanged("submit-" + i, "b",
                    new MutationEvent.Submitted(new MutationCommand(List.of("DELETE"), List.of(), 0, false, ""))));
            b.log(b.table, new LogEntry.MutationChanged("purge-" + i, "b",
                    new MutationEvent.Purged(List.of(b.table.log().end()), List.of("b"))));
        }
        PartFact result = new PartFact(new PartId(9, 9), source.tablePartition(), 1, 1, source.contentChecksum(),
                source.fileChecksum(), 1, source.minBlock(), source.maxBlock(), 0, List.of(), b.table.log().end());
        b.log(b.table, new LogEntry.PartsReplaced("mutate", "b", List.of(source.partId()), result));
        b.follow();
        assertThat(b.table.log().truncateBelow(b.table.view().appliedIndex())).isPositive();

        a.fetchFrom(b);
        a.follow();

        assertThat(a.onlyPart()).isEqualTo(result.partId());
        assertThat(a.table.storage().rowCount()).isEqualTo(shownRows);
        assertThat(a.table.storage().prepared()).isEmpty();
    }

    @Test
    void whatWasNotCommittedAndNobodyKnewGoesWithoutARestart() {
        ReplicaRig a = following(zooKeeper, "a");
        PartId gone = giveUp(a, MultiFault.DELAYED);
        a.follow();
        assertThat(a.table.storage().prepared()).isEmpty();
        assertThat(a.disk.parts()).doesNotContain(gone);
        zooKeeper.deliverDelayed();
        a.follow();
        assertThat(a.table.storage().partSet()).isEmpty();
    }

    @Test
    void whatWasCommittedAndNobodyKnewStays() {
        ReplicaRig a = following(zooKeeper, "a");
        PartId kept = giveUp(a, MultiFault.LOST_AFTER_APPLY);
        a.follow();
        assertThat(a.table.storage().prepared()).isEmpty();
        assertThat(a.onlyPart()).isEqualTo(kept);
        assertThat(a.table.storage().rowCount()).isEqualTo(10);
    }

    @Test
    void anUnknownOutcomeStaysUnknownWhenTheTableIsClosedBeforeItIsAskedForAgain() {
        ReplicaRig a = following(zooKeeper, "a");
        try (PreparedParts insert = a.prepare(10)) {
            AtomicInteger sent = new AtomicInteger();
            a.znodes.injectFaults(
                    _ -> sent.getAndIncrement() == 0 ? MultiFault.LOST_AFTER_APPLY : MultiFault.NOT_SENT);
            assertThatThrownBy(() -> insert.commit(List.of())).isInstanceOf(UnknownOutcomeException.class);
            a.znodes.injectFaults(_ -> MultiFault.NONE);
            a.table.close(false);
            assertThatThrownBy(() -> insert.commit(List.of())).isInstanceOf(UnknownOutcomeException.class);
        }
    }

    @ParameterizedTest
    @EnumSource(MultiFault.class)
    void aBlockOnItsWayIsWholeOrGoneWhenItsTableIsDetachedAndAttachedMeanwhile(MultiFault fault) {
        ReplicaRig a = following(zooKeeper, "a");
        List<TableReplica> attached = new ArrayList<>();
        PreparedParts insert = a.prepare(10);
        a.znodes.injectFaults(ops -> {
            if (!attached.isEmpty()) {
                return MultiFault.NONE;
            }
            attached.add(a.reopen());
            follow(attached.getFirst());
            return fault;
        });
        try (insert) {
            assertThatThrownBy(() -> insert.commit(List.of())).isInstanceOf(RetriableException.class);
        }
        zooKeeper.deliverDelayed();
        follow(attached.getFirst());
        assertThat(attached.getFirst().storage().prepared()).isEmpty();
        assertThat(attached.getFirst().storage().partSet()).isEmpty();
        assertThat(a.disk.parts()).isEmpty();
    }

    @Test
    void whatATableHadBeforeGoesWhenTheOutcomeInAnotherWasTruncated() {
        ReplicaRig a = following(zooKeeper, "a");
        ReplicaRig b = following(zooKeeper, "b");
        TableReplica other = a.open(new UUID(8, 8));
        follow(other);
        BlockHash hash = new BlockHash(1, 2);
        try (PreparedParts before = a.prepare(List.of(other), hash)) {
            before.commit(List.of());
        }
        follow(other);
        try (PreparedParts insert = a.prepare(List.of(other, a.table), hash)) {
            AtomicInteger sent = new AtomicInteger();
            a.znodes.injectFaults(_ -> switch (sent.getAndIncrement()) {
                case 0 -> MultiFault.NONE;
                case 1 -> MultiFault.LOST_BEFORE_APPLY;
                default -> MultiFault.NOT_SENT;
            });
            assertThatThrownBy(() -> insert.commit(List.of())).isInstanceOf(UnknownOutcomeException.class);
            a.znodes.injectFaults(_ -> MultiFault.NONE);
            for (int i = 0; i < 3; i++) {
                b.insert(20);
            }
            b.follow();
            new TableLog(b.znodes, ReplicaRig.PATH).truncateBelow(b.table.view().appliedIndex());
            assertThatThrownBy(() -> insert.commit(List.of())).isInstanceOf(TruncatedOutcomeException.class);
        }
        a.fetchFrom(b);
        follow(a.table);
        follow(other);
        assertThat(a.table.storage().prepared()).isEmpty();
        assertThat(other.storage().prepared()).isEmpty();
        assertThat(other.storage().rowCount()).isEqualTo(10);
    }

    private static void follow(TableReplica table) {
        for (int i = 0; i < 20; i++) {
            var _ = table.doWork();
        }
    }
}
