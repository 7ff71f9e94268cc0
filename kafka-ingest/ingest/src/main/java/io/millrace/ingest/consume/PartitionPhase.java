package io.millrace.ingest.consume;

import java.util.EnumSet;
import java.util.Set;

/** What a topic partition that is assigned to this consumer is doing. */
public enum PartitionPhase {
    /** Assigned by the group; the ledger is not ours yet. */
    ACQUIRING,
    /** Being read. */
    RUNNING,
    /** Waits at a message that cannot be parsed; tried again from time to time. */
    BROKEN_MESSAGE,
    /** Waits at a message until the format has what it needs, such as a schema registry; tried again from time to time. */
    DECODER_UNAVAILABLE,
    /** Someone else has taken the ledger while the group says it is ours; taken again after a pause. */
    FENCED,
    /** The next offset is not in the topic any more; the gap is being recorded. */
    OFFSET_GAP,
    /** As OFFSET_GAP, and {@code auto_offset_reset} forbids to pass over it: an operator must decide. */
    OFFSET_LOST,
    /** Only shown, for ACQUIRING: this shard may not read it, and no member of the group that may has got it. */
    WAITING_FOR_SHARD,
    /** Only shown: messages wait in it, and no consumer of the group reads it. */
    UNOWNED;

    boolean waitsAtMessage() {
        return this == BROKEN_MESSAGE || this == DECODER_UNAVAILABLE;
    }

    Set<PartitionPhase> next() {
        return switch (this) {
            case ACQUIRING -> EnumSet.of(RUNNING, OFFSET_LOST);
            case RUNNING -> EnumSet.of(BROKEN_MESSAGE, DECODER_UNAVAILABLE, FENCED, OFFSET_GAP, ACQUIRING);
            case BROKEN_MESSAGE, DECODER_UNAVAILABLE -> EnumSet.of(RUNNING, FENCED, ACQUIRING, OFFSET_GAP);
            case FENCED -> EnumSet.of(ACQUIRING);
            case OFFSET_GAP -> EnumSet.of(RUNNING, FENCED, OFFSET_LOST, ACQUIRING);
            case OFFSET_LOST -> EnumSet.of(RUNNING, FENCED);
            case WAITING_FOR_SHARD, UNOWNED -> EnumSet.noneOf(PartitionPhase.class);
        };
    }
}
