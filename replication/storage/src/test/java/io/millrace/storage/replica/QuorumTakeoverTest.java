package io.millrace.storage.replica;

import static io.millrace.storage.replica.ReplicaRig.following;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.replica.QuorumMarks;
import io.millrace.storage.quorum.Quorum;
import io.millrace.storage.quorum.QuorumInsert;
import io.millrace.storage.quorum.TableQuorum;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer takes a ledger whose previous owner has left block 1 with one copy. */
final class QuorumTakeoverTest {
    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));
    private final ReplicaRig previous = following(zooKeeper, "a");
    private final ReplicaRig next = following(zooKeeper, "b");
    private final QuorumMarks marks = new QuorumMarks(next.znodes, ReplicaRig.PATH);

    @BeforeEach
    void leaveABlockWithOneCopy() {
        next.fetchFrom(previous);
        previous.insert(previous.table, ReplicaRig.rows(0, 10));
        next.follow();
        next.fetch();
        next.follow();
        previous.insert(previous.table, ReplicaRig.rows(10, 10));
        next.follow();
    }

    private void beginAsNewOwner() {
        try (PreparedParts parts = next.prepare(10)) {
            new QuorumInsert(parts, () -> List.of(new TableQuorum("t", next.table, true)), () -> new Quorum(2, true))
                    .begin(new TreeMap<>(Map.of("/kafka/group/events/0", 2L)));
        }
    }

    /** A block lies beyond the mark if the log has run past it between steps 1 and 2. */
    @ParameterizedTest
    @ValueSource(longs = {0, 200})
    void itWaitsForThatBlockWhereverTheMarkEnds(long lastMarked) {
        marks.update(mark -> mark.raised(2, lastMarked));

        assertThatThrownBy(this::beginAsNewOwner).isInstanceOf(RetriableException.class)
                .hasMessageContaining("2 copies of earlier blocks");
        assertThat(marks.read().copiesFrom(1)).as("what a merge of the block needs").isEqualTo(2);

        next.fetch();
        next.follow();
        beginAsNewOwner();
    }

    @Test
    void itDoesNotWaitIfTheTableNeverHadAQuorum() {
        beginAsNewOwner();

        assertThat(marks.read().copiesFrom(2)).isEqualTo(2);
    }
}
