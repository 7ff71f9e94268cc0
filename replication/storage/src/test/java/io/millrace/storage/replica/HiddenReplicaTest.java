package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.memory.MemoryZooKeeper;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When queries may read a hidden table that is shown on a replica which lags. */
final class HiddenReplicaTest {
    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));
    private final ReplicaRig writer = ReplicaRig.following(zooKeeper, "a");
    private final ReplicaRig lagging = ReplicaRig.following(zooKeeper, "b");
    private final FirstFill fill = lagging.table.firstFill();

    @BeforeEach
    void showBeforeThePartIsHere() {
        fill.hide();
        writer.insert(7);
        writer.follow();
        fill.show();
    }

    private void catchUp() {
        lagging.fetchFrom(writer);
        lagging.follow();
        lagging.fetch();
        lagging.follow();
    }

    @Test
    void itIsReadOnlyAfterTheNodeHasAppliedAllStatements() {
        catchUp();
        assertThat(fill.isReadable()).isFalse();

        fill.confirmShown();
        catchUp();

        assertThat(fill.isReadable()).isTrue();
    }

    @Test
    void aRollbackDoesNotOpenItToTheQueriesThatWait() {
        fill.hide();

        assertThat(fill.isReadable()).isFalse();
        assertThat(fill.access()).isEqualTo(FirstFill.Access.WITHDRAWN);
    }

    @Test
    void itIsReadWhenItIsShownAgainAfterARollback() {
        fill.hide();
        fill.show();
        fill.confirmShown();
        catchUp();

        assertThat(fill.isReadable()).isTrue();
    }

    @Test
    void aPopulationThatBeginsMeanwhileMakesItWaitAgainAtItsEnd() {
        fill.beginPopulation();
        assertThat(fill.isReadable()).isFalse();
        fill.confirmShown();
        catchUp();
        assertThat(fill.isReadable()).isTrue();

        writer.insert(8);
        writer.follow();
        fill.show();
        fill.confirmShown();
        lagging.follow();
        assertThat(fill.isReadable()).isFalse();
        catchUp();
        assertThat(fill.isReadable()).isTrue();
    }

    @Test
    void afterAReopeningItKnowsThatItIsNoNewReplica() {
        fill.confirmShown();
        lagging.follow();

        FirstFill reopened = lagging.reopen().firstFill();

        assertThat(reopened.isReadable()).isFalse();
        assertThat(reopened.awaitsOnlyPartsOfJob()).isTrue();
    }

    @Test
    void aDropInZooKeeperDoesNotOpenIt() {
        fill.noteGone();

        assertThat(fill.isReadable()).isFalse();
    }
}
