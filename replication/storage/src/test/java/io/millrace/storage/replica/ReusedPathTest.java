package io.millrace.storage.replica;

import static io.millrace.storage.replica.ReplicaRig.PATH;
import static io.millrace.storage.replica.ReplicaRig.following;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.coordination.table.Tables;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A table is dropped, and the next one has the same path in ZooKeeper. Its log begins at index 0 again. */
final class ReusedPathTest {
    private static final UUID NEXT = new UUID(8, 8);

    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));
    private final ReplicaRig a = following(zooKeeper, "a");
    private final ReplicaRig b = following(zooKeeper, "b");

    @BeforeEach
    void fillTheFirstTable() {
        for (int i = 0; i < 3; i++) {
            a.insert(a.table, ReplicaRig.rows(i, 1));
        }
    }

    private static TableReplica replaceOn(ReplicaRig node, UUID tableId) {
        node.table.close(true);
        node.replicas.close(ReplicaRig.TABLE);
        new Tables(node.znodes).drop(PATH, ReplicaRig.TABLE.toString());
        TableReplica next = node.open(tableId, PATH);
        ReplicaRig.follow(next);
        return next;
    }

    private void loseTheReplyAnd(MultiFault later) {
        AtomicInteger sent = new AtomicInteger();
        a.znodes.injectFaults(_ -> sent.getAndIncrement() == 0 ? MultiFault.LOST_AFTER_APPLY : later);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anInsertWhoseReplyIsLostIsLoggedOnce(boolean hasSameId) {
        TableReplica next = replaceOn(a, hasSameId ? ReplicaRig.TABLE : NEXT);
        a.insert(next, ReplicaRig.rows(0, 1));

        loseTheReplyAnd(MultiFault.NONE);
        a.insert(next, ReplicaRig.rows(0, 10));

        assertThat(next.log().entryCount()).isEqualTo(2);
        assertThat(next.storage().rowCount()).isEqualTo(11);
    }

    @Test
    void aChangeWhoseReplyIsLostIsLoggedOnce() {
        TableReplica next = replaceOn(a, NEXT);
        a.insert(next, ReplicaRig.rows(0, 1));

        loseTheReplyAnd(MultiFault.NONE);
        a.log(next, new LogEntry.PartsDropped("drop", "a", List.of(), "test"));

        assertThat(next.log().entryCount()).isEqualTo(2);
    }

    @Test
    void aNodeThatMissedTheDropInsertsNothingIntoTheNextTable() {
        TableReplica next = replaceOn(b, NEXT);

        assertThatThrownBy(() -> a.insert(10)).isInstanceOf(StaleBlockException.class);

        assertThat(next.log().entryCount()).isZero();
        assertThat(a.fence.rescue().isOn()).isFalse();
    }

    @Test
    void aNodeThatMissedTheDropChangesNothingInTheNextTable() {
        TableReplica next = replaceOn(b, NEXT);

        a.drop(List.of());

        assertThat(next.log().entryCount()).isZero();
    }

    @Test
    void aNodeThatMissedTheDropNeitherFollowsNorTruncatesTheNextLog() {
        TableReplica next = replaceOn(b, NEXT);
        for (int i = 0; i < 5; i++) {
            b.insert(next, ReplicaRig.rows(i, 1));
        }

        a.table.lookSoon();
        a.follow();

        assertThat(a.table.view().phase()).isEqualTo(ReplicaPhase.GONE);
        assertThatThrownBy(() -> a.table.log().truncateBelow(2)).isInstanceOf(TableGoneException.class);
        assertThat(next.log().entryCount()).isEqualTo(5);
    }

    @Test
    void theNextTablesLogDoesNotDecideAnInsertIntoTheFirst() {
        try (PreparedParts insert = a.prepare(10)) {
            loseTheReplyAnd(MultiFault.NOT_SENT);
            assertThatThrownBy(() -> insert.commit(List.of())).isInstanceOf(UnknownOutcomeException.class);
            a.znodes.injectFaults(_ -> MultiFault.NONE);
            TableReplica next = replaceOn(b, NEXT);

            assertThatThrownBy(() -> insert.commit(List.of())).isInstanceOf(UnknownOutcomeException.class)
                    .hasMessageContaining("dropped before its outcome was known");
            assertThat(next.log().entryCount()).isZero();
        }
    }
}
