package io.millrace.storage.replica;

import static io.millrace.storage.replica.ReplicaRig.following;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.memory.ZnodeCall;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.memory.DiskStep;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.store.PartRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas step by step, with breaks of connection, network and disk at exact places. */
final class TableReplicaTest {
    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));

    private static long received(ReplicaRig rig, PartId part) {
        try (IncomingFile file = rig.store.receive(part)) {
            return file.sizeBytes();
        }
    }

    /** A query may have looked a replica up before, and nothing would check any more that it is current. */
    @Test
    void theReplicasOfAStoppingNodeSayThatTheyMustNotBeRead(@TempDir Path folder) {
        DiskCluster.Node node = new DiskCluster(List.of("a1"), folder).live.get("a1");
        assertThat(node.tables).isNotEmpty().noneMatch(TableReplica::isLeaving);

        node.replicas.close();

        assertThat(node.tables).allMatch(TableReplica::isLeaving);
    }

    @Test
    void aRegistrationThatLosesItsConnectionAnywhereIsTakenUpAgain() {
        int broken = 0;
        for (int call = 0; call < 40; call++) {
            MemoryZooKeeper own = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));
            ReplicaRig rig = new ReplicaRig(own, "a");
            AtomicInteger left = new AtomicInteger(call);
            rig.breakAt(each -> left.getAndDecrement() == 0);
            for (int i = 0; i < 10; i++) {
                var _ = rig.table.doWork();
                rig.ephemerals.round();
            }
            broken += left.get() < 0 ? 1 : 0;
            rig.breakAt(_ -> false);
            assertThat(rig.table.view().phase()).as("broken at call %s", call).isEqualTo(ReplicaPhase.FOLLOWING);
            assertThat(rig.table.registry().list()).singleElement().satisfies(r -> assertThat(r.isAlive()).isTrue());
        }
        assertThat(broken).isGreaterThan(5);
    }

    @Test
    void whatAStateThatIsRefusedLacksIsStillFetched() {
        ReplicaRig a = following(zooKeeper, "a");
        ReplicaRig b = following(zooKeeper, "b");
        b.fetchFrom(a);
        a.insert(10);
        a.follow();
        b.follow();
        assertThat(b.replicas.fetches()).hasSize(1);
        a.drop(List.of(a.onlyPart()));
        a.insert(20);
        a.follow();
        assertThat(a.table.log().truncateBelow(a.table.view().appliedIndex())).isPositive();
        b.receiveStatesWithHash("another");
        b.follow();
        assertThat(b.table.view().phase()).isEqualTo(ReplicaPhase.CLONING);
        assertThat(b.table.view().lastError()).contains("another");
        assertThat(b.replicas.fetches()).extracting(each -> each.part().partId()).containsExactly(b.onlyPart());
        b.receiveStatesWithHash("");
        b.follow();
        assertThat(b.table.view().phase()).isEqualTo(ReplicaPhase.FOLLOWING);
        assertThat(b.replicas.fetches()).extracting(each -> each.part().partId()).containsExactly(a.onlyPart());
        b.fetch();
        b.follow();
        assertThat(b.table.storage().rowCount()).isEqualTo(20);
    }

    @Test
    void aPartThatIsDroppedTwiceInOneReadingIsCountedOffOnce() {
        ReplicaRig a = following(zooKeeper, "a");
        a.insert(10);
        a.insert(20);
        a.follow();
        List<PartRecord> both = a.table.storage().partSet();
        PartId gone = both.getFirst().partId();
        a.drop(List.of(gone));
        a.drop(List.of(gone));
        assertThat(a.table.doWork()).isEqualTo(2);
        assertThat(a.table.view().stateHash()).isEqualTo(Progress
                .of(a.table.view().appliedIndex(), List.of(both.getLast().fact()))
                .stateHash());
    }

    @Test
    void whoFetchesManyPartsReadsOnceWhoHasThem() {
        ReplicaRig a = following(zooKeeper, "a");
        ReplicaRig b = following(zooKeeper, "b");
        b.fetchFrom(a);
        for (int i = 1; i <= 20; i++) {
            a.insert(i);
        }
        a.follow();
        b.follow();
        AtomicInteger calls = new AtomicInteger();
        b.breakAt(each -> {
            calls.incrementAndGet();
            return false;
        });
        b.fetch();
        assertThat(calls.get()).isBetween(1, 9);
        b.follow();
        assertThat(b.table.view().queueSize()).isZero();
    }

    @Test
    void aPartThatWasFetchedCountsAsQueuedUntilItIsVisible() {
        ReplicaRig a = following(zooKeeper, "a");
        ReplicaRig b = following(zooKeeper, "b");
        b.fetchFrom(a);
        a.insert(10);
        a.follow();
        b.follow();
        b.fetch();
        assertThat(b.table.storage().rowCount()).isZero();
        assertThat(b.table.view().queueSize()).isEqualTo(1);
        b.follow();
        assertThat(b.table.storage().rowCount()).isEqualTo(10);
        assertThat(b.table.view().queueSize()).isZero();
    }

    @Test
    void whoFollowsListsNoDirectoryAndPartsThatArriveAskZooKeeperNothing() {
        ReplicaRig a = following(zooKeeper, "a");
        ReplicaRig b = following(zooKeeper, "b");
        b.fetchFrom(a);
        a.insert(1);
        a.follow();
        b.follow();
        b.fetch();
        b.follow();
        List<ZnodeCall.Kind> calls = new ArrayList<>();
        b.breakAt(call -> {
            calls.add(call.kind());
            return false;
        });
        for (int i = 0; i < 5; i++) {
            a.insert(10);
            a.follow();
            b.follow();
            b.fetch();
            int before = calls.size();
            assertThat(b.table.doWork()).isEqualTo(1);
            assertThat(calls).as("taking what has arrived").hasSize(before);
        }
        assertThat(b.table.storage().rowCount()).isEqualTo(a.table.storage().rowCount());
        assertThat(calls).doesNotContain(ZnodeCall.Kind.CHILDREN);
    }

    @Test
    void whatCameOfAPartThatIsDroppedGoesAtOnce() {
        ReplicaRig a = following(zooKeeper, "a");
        ReplicaRig b = following(zooKeeper, "b");
        b.fetchFrom(a);
        b.cutTransfersAfter(40);
        a.insert(100);
        a.follow();
        PartId part = a.onlyPart();
        b.follow();
        b.fetch();
        assertThat(received(b, part)).isEqualTo(40);
        a.drop(List.of(part));
        b.follow();
        assertThat(received(b, part)).isZero();
    }

    @Test
    void whatCameOfAPartThatIsDroppedWhileItIsFetchedGoesWithTheFetch() {
        ReplicaRig a = following(zooKeeper, "a");
        ReplicaRig b = following(zooKeeper, "b");
        b.fetchFrom(a);
        b.cutTransfersAfter(40);
        a.insert(100);
        a.follow();
        PartId part = a.onlyPart();
        b.follow();
        b.whileFetching(fetched -> {
            a.drop(List.of(part));
            b.follow();
        });
        b.fetch();
        assertThat(b.replicas.fetches()).isEmpty();
        assertThat(received(b, part)).isZero();
    }

    /** A detached table may never want the part again, and then nothing would remove its file while the node runs. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whatCameOfAPartGoesWithItsTable(boolean isDropped) {
        ReplicaRig a = following(zooKeeper, "a");
        ReplicaRig b = following(zooKeeper, "b");
        b.fetchFrom(a);
        b.cutTransfersAfter(40);
        a.insert(100);
        a.follow();
        b.follow();
        b.fetch();
        assertThat(received(b, a.onlyPart())).isEqualTo(40);
        b.table.close(isDropped);
        assertThat(received(b, a.onlyPart())).isZero();
    }

    @Test
    void aPartThatArrivesWhenItsTableIsDroppedGoes() {
        ReplicaRig a = following(zooKeeper, "a");
        ReplicaRig b = following(zooKeeper, "b");
        b.fetchFrom(a);
        a.insert(100);
        a.follow();
        b.follow();
        b.whileFetching(part -> b.table.close(true));
        b.fetch();
        assertThat(b.disk.parts()).isEmpty();
        assertThat(b.store.isHeld(a.onlyPart())).isFalse();
    }

    private static MemoryDisk diskThatDeletesNothing(AtomicBoolean isStuck) {
        return new MemoryDisk("stuck", step -> {
            if (isStuck.get() && step == DiskStep.DELETE_NAME) {
                throw new RetriableException("injected: the file cannot be removed");
            }
        });
    }

    @Test
    void aFileThatCannotBeRemovedDoesNotKeepOtherPartsFromBeingFetched() {
        AtomicBoolean isStuck = new AtomicBoolean();
        ReplicaRig a = following(zooKeeper, "a");
        ReplicaRig b = new ReplicaRig(zooKeeper, "b", diskThatDeletesNothing(isStuck));
        b.follow();
        b.fetchFrom(a);
        b.cutTransfersAfter(40);
        a.insert(100);
        a.follow();
        PartId dropped = a.onlyPart();
        b.follow();
        b.fetch();
        isStuck.set(true);
        a.drop(List.of(dropped));
        a.insert(200);
        a.follow();
        b.follow();
        assertThat(b.replicas.fetches()).extracting(f -> f.part().partId()).containsExactly(a.onlyPart());
    }

    @Test
    void aFileThatCannotBeRemovedDoesNotEndAFetchingThread() {
        AtomicBoolean isStuck = new AtomicBoolean();
        ReplicaRig a = following(zooKeeper, "a");
        ReplicaRig b = new ReplicaRig(zooKeeper, "b", diskThatDeletesNothing(isStuck));
        b.follow();
        b.fetchFrom(a);
        b.cutTransfersAfter(40);
        a.insert(100);
        a.insert(200);
        a.follow();
        b.follow();
        List<PartId> fetched = new ArrayList<>();
        b.whileFetching(part -> {
            if (fetched.isEmpty()) {
                isStuck.set(true);
                a.drop(List.of(part));
                b.follow();
            }
            fetched.add(part);
        });
        b.fetch();
        assertThat(fetched).hasSize(2);
    }

    @Test
    void theOriginOfPartsIsLookedUpSeldomAndAnewWhenItGivesNone() {
        ReplicaRig a = following(zooKeeper, "a");
        ReplicaRig b = following(zooKeeper, "b");
        b.fetchFrom(a);
        AtomicInteger lookups = new AtomicInteger();
        b.breakAt(call -> {
            lookups.addAndGet(call.path().equals("/nodes/a") ? 1 : 0);
            return false;
        });
        for (int i = 0; i < 10; i++) {
            a.insert(10);
            a.follow();
            b.follow();
            b.fetch();
            b.follow();
            b.ticker.advance(Duration.ofSeconds(2));
        }
        assertThat(b.table.storage().rowCount()).isEqualTo(100);
        assertThat(lookups).hasValue(1);
        b.cutTransfersAfter(0);
        a.insert(10);
        a.follow();
        b.follow();
        b.fetch();
        assertThat(lookups.get()).as("it failed: all replicas are read").isGreaterThan(1);
        int before = lookups.get();
        b.cutTransfersAfter(-1);
        b.ticker.advance(Duration.ofSeconds(1));
        b.fetch();
        b.follow();
        assertThat(b.table.storage().rowCount()).isEqualTo(110);
        assertThat(lookups).as("the origin anew").hasValue(before + 1);
    }

    @Test
    void aLogOfWhichNothingIsToldIsLookedAtAfterFiveSecondsAndNotBefore() {
        ReplicaRig a = following(zooKeeper, "a");
        List<ZnodeCall> calls = new ArrayList<>();
        a.breakAt(call -> {
            calls.add(call);
            return false;
        });
        a.follow();
        for (int second = 1; second < 5; second++) {
            a.ticker.advance(Duration.ofSeconds(1));
            a.follow();
        }
        assertThat(calls).isEmpty();
        a.ticker.advance(Duration.ofSeconds(1));
        a.follow();
        assertThat(calls).isNotEmpty();
    }
}
