package io.millrace.storage.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.coordination.failpoint.DeclaredFailpoints;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.mergescheduler.MergeFailpoints;
import io.millrace.storage.mergescheduler.TargetDisk;
import io.millrace.storage.store.ColdFailpoints;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ShardMovesTest {
    private final MoveCluster cluster = new MoveCluster(true, "a1", "b1", "b2");
    private final MoveCluster.Node mover = cluster.node("a1");
    private final List<String> reached = new CopyOnWriteArrayList<>();

    @BeforeEach
    void fill() {
        cluster.placeAllOnA();
        cluster.insert(0, 3, 6, 9, 24);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Keys 0 and 24, which are in one table partition with 3, 6 and 9. */
    private MovedRows slotZero() {
        return cluster.slots(MergeEffect.COMBINES_WITHIN_SLOTS, Set.of(0));
    }

    private void once(String failpoint, Runnable action) {
        AtomicBoolean isArmed = new AtomicBoolean(true);
        cluster.failpoints = point -> {
            reached.add(point);
            if (point.equals(failpoint) && isArmed.getAndSet(false)) {
                action.run();
            }
        };
    }

    private int copyCount() {
        return Collections.frequency(reached, MoveFailpoints.AFTER_COPY);
    }

    @Test
    void everyLiveReplicaOfTheTargetHasTheCopiesBeforeTheCommit() {
        once(MoveFailpoints.BEFORE_COMMIT, () -> cluster.of("b")
                .forEach(node -> assertThat(node.table.storage().prepared()).singleElement()
                        .matches(part -> part.fact().rowCount() == 2)));
        assertThat(mover.move(slotZero())).hasSize(1);
        assertThat(reached).containsAll(DeclaredFailpoints.in(MoveFailpoints.class));
        cluster.verifyNothingIsLeft();
    }

    /** The old rows of the table partition are cold, and a new one is not. Nothing is merged. */
    private void coolDown() {
        Stream.of("a1", "b1", "b2").forEach(name -> cluster.node(name).merges.stop());
        mover.moveOut("p0");
        cluster.insert(48);
    }

    @Test
    void coldRowsArriveColdAndTheirObjectIsNeededAtEachStep() {
        coolDown();
        List<String> unneeded = new CopyOnWriteArrayList<>();
        cluster.failpoints = point -> cluster.bucket.keys()
                .stream()
                .filter(key -> !cluster.neededObjects().contains(key))
                .forEach(key -> unneeded.add(key + " at " + point));
        mover.move(slotZero());
        cluster.of("b").forEach(node -> assertThat(node.disks()).containsExactly("p0@s3", "p0@default"));
        assertThat(unneeded).isEmpty();
        assertThat(cluster.bucket.keys()).hasSize(2);
        cluster.verifyNothingIsLeft();
    }

    @Test
    void coldRowsArriveLocallyInATableWithoutAColdDisk() {
        coolDown();
        cluster.targetDisk = TargetDisk.LOCAL;
        mover.move(slotZero());
        assertThat(cluster.node("b2").disks()).containsExactly("p0@default", "p0@default");
        cluster.verifyNothingIsLeft();
    }

    @ParameterizedTest
    @CsvSource({"b1, " + ColdFailpoints.UPLOAD_SENT, "b1, " + ColdFailpoints.UPLOAD_AFTER,
        "b1, " + ColdFailpoints.TAIL_KEPT, "b1, " + MoveFailpoints.RECEIVER_AFTER_COPY,
        "b1, " + MoveFailpoints.RECEIVER_AFTER_FENCE_TOKEN, "b1, " + MoveFailpoints.RECEIVER_BEFORE_APPLY,
        "b2, " + ColdFailpoints.TAIL_KEPT, "b2, " + MoveFailpoints.RECEIVER_AFTER_COPY})
    void aReceiverThatCrashesWithAColdCopyLosesNoRowAndKeepsNoObject(String name, String failpoint) throws Exception {
        coolDown();
        MoveCluster.Node receiver = cluster.node(name);
        receiver.crashAt(failpoint);
        FutureTask<Throwable> first = new FutureTask<>(() -> catchThrowable(() -> mover.move(slotZero())));
        Thread.startVirtualThread(first);
        receiver.restartAfterCrash();
        if (first.get() != null) {
            cluster.verifyNothingIsLeft();
            mover.move(slotZero());
        }
        assertThat(cluster.node("b2").disks()).containsExactly("p0@s3", "p0@default");
        cluster.verifyNothingIsLeft();
        cluster.awaitJustLoggedObjectsNeeded();
    }

    @Test
    void aRowThatIsInsertedInSpiteOfTheFreezeIsMovedToo() {
        once(MoveFailpoints.BEFORE_COMMIT, () -> cluster.insert(0, 8));
        mover.move(slotZero());
        assertThat(cluster.node("b1").rows()).hasSize(3);
        cluster.verifyNothingIsLeft();
    }

    @Test
    void copiesOutlastAMergeOfTheirSourcesAndAMutationThatDoesNotChangeThem() {
        cluster.insert(0);
        once(MoveFailpoints.AFTER_FENCE_TOKENS, mover::merge);
        mover.move(slotZero());
        assertThat(copyCount()).isOne();
        once(MoveFailpoints.AFTER_FENCE_TOKENS, () -> cluster.delete(1000));
        cluster.node("b1").merges.stop();
        cluster.node("b2").merges.stop();
        cluster.node("b1").move(slotZero());
        assertThat(copyCount()).isEqualTo(2);
        cluster.verifyNothingIsLeft();
    }

    @Test
    void aCopyIsMadeAgainAfterAMergeWithRowsThatItLacks() {
        once(MoveFailpoints.AFTER_FENCE_TOKENS, () -> { cluster.insert(0); mover.merge(); });
        assertThat(mover.move(slotZero())).hasSize(1);
        assertThat(copyCount()).isEqualTo(2);
        cluster.verifyNothingIsLeft();
    }

    @Test
    void aMergeThatBeganBeforeTheMoveDoesNotCommitAfterIt() {
        mover.merges.stop();
        cluster.insert(3);
        List<PartId> sources = mover.table.storage().partSet().stream().map(PartRecord::partId).toList();
        Thread own = Thread.currentThread();
        AtomicBoolean isArmed = new AtomicBoolean(true);
        cluster.failpoints = point -> {
            if (point.equals(MergeFailpoints.AFTER_CHECK) && Thread.currentThread().equals(own)
                    && isArmed.getAndSet(false)) {
                mover.move(cluster.slots(MergeEffect.MIXES_SLOTS, Set.of(0)));
            }
        };
        mover.merges.start();
        assertThat(mover.merges.merge(sources, MergeRule.KEEP_ALL, Allowance.unlimited())).isFalse();
        assertThat(cluster.placement().moves()).isOne();
        cluster.verifyNothingIsLeft();
    }

    @Test
    void rowsComeBackAlthoughTheirDeletionIsPendingAndCannotBeKilled() {
        mover.merges.stop();
        try (PartSnapshot before = mover.table.storage().snapshot()) {
            mover.move(slotZero());
            assertThat(before.mutations().all()).isEmpty();
        }
        long id = mover.table.storage().index().mutations().lastId();
        assertThat(mover.merges.mutations().canKill(id)).isFalse();
        assertThat(mover.merges.mutations().kill(id, MoveCluster.TIMEOUT)).isFalse();
        cluster.insert(0);
        cluster.node("b2").move(slotZero());
        assertThat(mover.rows()).hasSize(5);
        cluster.verifyNothingIsLeft();
    }

    @Test
    void aMutationOfTheTargetDoesNotWaitForTheMove() {
        once(MoveFailpoints.AFTER_FENCE_TOKENS, () -> {
            cluster.delete(1000);
            MoveCluster.await(() -> cluster.node("b1").table.storage().index().mutations().unfinished().isEmpty());
        });
        mover.move(slotZero());
        cluster.verifyNothingIsLeft();
    }

    @Test
    void aMoverThatWasOvertakenMovesNothingTwice() {
        once(MoveFailpoints.BEFORE_COMMIT, () -> {
            Placements placements = cluster.node("b1").replicas.placements();
            assertThat(placements.thaw(MoveCluster.TABLE, placements.read(MoveCluster.TABLE).orElseThrow())).isTrue();
            assertThat(mover.move(slotZero())).hasSize(1);
        });
        assertThat(mover.move(slotZero())).isEmpty();
        cluster.verifyNothingIsLeft();
    }

    @Test
    void aLogWhoseSequenceHasSkippedIsGuardedToo() {
        TablePath path = mover.table.path();
        cluster.zooKeeper.skipSequence(new Tables(mover.znodes).head(path).orElseThrow().value().directory(path), 2);
        mover.merges.stop();
        List.of(0, 8, 16).forEach(cluster::insert);
        once(MoveFailpoints.BEFORE_COMMIT, () -> cluster.insert(0));
        mover.move(slotZero());
        cluster.verifyNothingIsLeft();
    }

    @ParameterizedTest
    @EnumSource(value = MultiFault.class, names = {"LOST_BEFORE_APPLY", "LOST_AFTER_APPLY", "DELAYED"})
    void aLostReplyIsResolved(MultiFault fault) {
        once(MoveFailpoints.BEFORE_COMMIT, () -> mover.znodes.failNextMulti(fault));
        assertThat(mover.move(slotZero())).hasSize(1);
        assertThat(cluster.zooKeeper.deliverDelayed()).isZero();
        assertThat(cluster.placement().moves()).isOne();
        cluster.verifyNothingIsLeft();
    }

    @ParameterizedTest
    @ValueSource(strings = {MoveFailpoints.AFTER_OPEN, MoveFailpoints.AFTER_COPY, MoveFailpoints.AFTER_FREEZE,
        MoveFailpoints.BEFORE_COMMIT})
    void aHolderThatRestartsEndsTheMoveAndKeepsNothing(String failpoint) {
        once(failpoint, () -> cluster.start("b1", cluster.kill("b1")));
        assertThatThrownBy(() -> mover.move(slotZero())).isInstanceOf(RetriableException.class)
                .hasMessageContaining("b1");
        assertThat(cluster.placement().moves()).isZero();
        cluster.verifyNothingIsLeft();
    }

    @Test
    void theCommitOfAMoverThatTheTargetHasGivenUpFails() {
        once(MoveFailpoints.BEFORE_COMMIT, () -> {
            cluster.calls.breakCalls("a1");
            MoveCluster
                    .await(() -> cluster.of("b").stream().allMatch(node -> node.table.storage().prepared().isEmpty()));
        });
        assertThatThrownBy(() -> mover.move(slotZero())).isInstanceOf(RetriableException.class);
        assertThat(cluster.placement().moves()).isZero();
        cluster.verifyNothingIsLeft();
    }

    @Test
    void theMoveEndsAlthoughEachOfItsStepsLetsMoreRowsIn() {
        cluster.insert(LongStream.range(0, 30_000).map(key -> key * 24).toArray()); // several granules
        AtomicInteger limitedCount = new AtomicInteger();
        cluster.failpoints = point -> {
            if (point.equals(MoveFailpoints.AFTER_COPY) && !cluster.placement().isFrozen()) {
                reached.add(point);
                cluster.insert(0, 8, 16);
            }
        };
        mover.move(slotZero(), bytes -> limitedCount.addAndGet(Long.signum(bytes)));
        assertThat(copyCount()).as("later copies are not held to the rate").isGreaterThan(limitedCount.get());
        cluster.verifyNothingIsLeft();
    }

    @Test
    void straysGoToTheShardThatHasTheirSlots() {
        MovedRows strays = slotZero();
        Placement unenforced = cluster.placement()
                .withSlots(((MovedRows.OfSlots) strays).slots(), "b")
                .withEnforced(false);
        mover.znodes.multi(List.of(Placements.write(MoveCluster.TABLE, unenforced, 0)));
        assertThat(mover.move(strays)).hasSize(1);
        assertThat(cluster.placement()).isEqualTo(unenforced.withMoves(1));
        cluster.verifyNothingIsLeft();
    }

    @Test
    void aHolderThatRestartsAfterTheCommitHasTheRows() {
        cluster.kill("b2");
        cluster.failpoints = point -> {
            if (point.equals(MoveFailpoints.BEFORE_COMMIT)) {
                cluster.node("b1").znodes.muteWatches(true);
            }
            if (point.equals(MoveFailpoints.AFTER_COMMIT)) {
                cluster.start("b1", cluster.kill("b1"));
            }
        };
        assertThat(mover.move(slotZero())).hasSize(1);
        cluster.verifyNothingIsLeft();
    }

    @ParameterizedTest
    @ValueSource(strings = {MoveFailpoints.AFTER_OPEN, MoveFailpoints.AFTER_FREEZE, MoveFailpoints.BEFORE_COMMIT})
    void theMoveGoesOnWhenAnotherReplicaRestarts(String failpoint) {
        once(failpoint, () -> cluster.start("b2", cluster.kill("b2")));
        assertThat(mover.move(slotZero())).hasSize(1);
        cluster.verifyNothingIsLeft();
    }

    @Test
    void theMoveWaitsForAReplicaThatLooksAliveButCannotBeReached() {
        once(MoveFailpoints.AFTER_OPEN, () -> cluster.calls.cutOff("b2"));
        AtomicInteger looks = new AtomicInteger();
        mover.move(slotZero(), _ -> {
            if (copyCount() > 0 && looks.incrementAndGet() == 3) {
                assertThat(cluster.node("b2").table.storage().prepared()).isEmpty();
                cluster.calls.reconnect("b2");
            }
        });
        assertThat(looks).hasValueGreaterThanOrEqualTo(3);
        cluster.verifyNothingIsLeft();
    }

    @Test
    void aTargetWithoutRoomRefusesBeforeAnythingIsCopied() {
        once("", () -> {});
        cluster.node("b2").context.store().room().keepFree(Long.MAX_VALUE);
        assertThatThrownBy(() -> mover.move(slotZero())).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_ENOUGH_SPACE)).hasMessageContaining("Node b2");
        assertThat(copyCount()).isZero();
        cluster.verifyNothingIsLeft();
    }

    @Test
    void theWatchMayStopTheMoveAndIsNotAskedDuringTheFreeze() {
        assertThatThrownBy(() -> mover.move(slotZero(), bytes -> assertThat(bytes).isZero()))
                .isInstanceOf(AssertionError.class);
        cluster.verifyNothingIsLeft();
        once(MoveFailpoints.AFTER_FREEZE, () -> cluster.insert(0));
        mover.move(slotZero(), _ -> assertThat(cluster.placement().isFrozen()).isFalse());
        cluster.verifyNothingIsLeft();
    }

    @Test
    void aSourceThatLacksAPartMovesNothing() {
        MemoryDisk disk = cluster.kill("a1");
        disk.parts().forEach(disk::lose);
        cluster.moveTimeout = Duration.ofSeconds(1);
        cluster.start("a1", disk);
        assertThatThrownBy(() -> cluster.node("a1").move(slotZero())).isInstanceOf(RetriableException.class)
                .hasMessageContaining("part p0_0_0_0 is not on this node");
        assertThat(cluster.placement().moves()).isZero();
    }

    @Test
    void wholePartsDoNotMoveAgainstAKey() {
        assertThatThrownBy(() -> mover.move(new MovedRows.Parts(1000, MergeEffect.KEEPS_ROWS)))
                .isInstanceOf(UserException.class)
                .hasMessageContaining("only slots can move");
    }
}
