package io.millrace.ingest.consume;

import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.znode.Versioned;
import io.millrace.ingest.block.DecodedSlice;

/**
 * Counts what the open block has taken from one topic partition: the range of offsets, and the messages by what became of them. Not
 * thread-safe; owned by the consumer's thread.
 */
final class PartitionTally {
    private final OwnedPartition partition;
    private final long firstOffset;
    private long endOffsetExclusive;
    private int leaderEpoch;
    private long inserted;
    private long filtered;
    private long skipped;
    private long deadLettered;
    private long firstMessageMs = -1;

    PartitionTally(OwnedPartition partition) {
        this.partition = partition;
        this.firstOffset = partition.readOffset();
        this.endOffsetExclusive = firstOffset;
        this.leaderEpoch = partition.readLeaderEpoch();
    }

    OwnedPartition partition() {
        return partition;
    }

    /**
     * Returns whether the next messages of {@code other} continue this tally: it is the same assignment of the topic partition, and its
     * read offset is where the tally ends.
     */
    boolean isContinuedBy(OwnedPartition other) {
        return partition == other && endOffsetExclusive == other.readOffset();
    }

    void inserted() {
        inserted++;
    }

    void filtered() {
        filtered++;
    }

    void skipped() {
        skipped++;
    }

    void deadLettered() {
        deadLettered++;
    }

    void add(DecodedSlice slice) {
        inserted += slice.insertedCount();
        filtered += slice.filteredCount();
        skipped += slice.skippedCount();
        readTo(slice.last().offset() + 1, slice.last().leaderEpoch());
        took(slice.first().timestampMs());
        took(slice.last().timestampMs());
    }

    long messageCount() {
        return inserted + filtered + skipped + deadLettered;
    }

    long filteredCount() {
        return filtered;
    }

    long skippedCount() {
        return skipped;
    }

    long endOffsetExclusive() {
        return endOffsetExclusive;
    }

    /** Records that the block covers all offsets before {@code nextOffset}, including offsets that have no message. */
    void readTo(long nextOffset, int epoch) {
        endOffsetExclusive = nextOffset;
        if (epoch >= 0) {
            leaderEpoch = epoch;
        }
        partition.read(nextOffset, epoch);
    }

    /** Records the Unix timestamp of a message that the block has taken. It is negative for a message without a timestamp. */
    void took(long timestampMs) {
        if (firstMessageMs < 0) {
            firstMessageMs = timestampMs;
        }
        partition.took(timestampMs);
    }

    /** Unix time of the first message; negative if there is none. */
    long firstMessageMs() {
        return firstMessageMs;
    }

    boolean hasAdvanced() {
        return endOffsetExclusive > firstOffset;
    }

    SourceRange range() {
        return new SourceRange(partition.heldLedger().value().topicId(), partition.topicPartition().topic(),
                partition.topicPartition().partition(), firstOffset, endOffsetExclusive);
    }

    /** Returns the update that the block's commit makes to the topic partition's ledger: the new offset and the increased counters. */
    LedgerAdvance advance(String token) {
        Versioned<LedgerState> held = partition.heldLedger();
        if (held.value().nextOffset() != firstOffset) {
            throw new IllegalStateException(partition + ": the block begins at " + firstOffset + ", the ledger is at "
                    + held.value().nextOffset());
        }
        Counters added = new Counters(messageCount(), inserted, filtered, skipped, deadLettered, 0);
        return new LedgerAdvance(partition.key(), held,
                held.value().advanced(token, endOffsetExclusive, leaderEpoch, added));
    }
}
