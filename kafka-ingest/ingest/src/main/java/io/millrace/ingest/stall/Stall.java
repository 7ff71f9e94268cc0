package io.millrace.ingest.stall;

import java.time.Duration;
import org.apache.kafka.common.TopicPartition;

/**
 * A topic partition that is stalled.
 *
 * @param position           the next offset to commit; negative if it is not known
 * @param endOffsetExclusive negative if it is not known
 * @param duration           for how long it has been seen stalled
 */
public record Stall(TopicPartition partition, long position, long endOffsetExclusive, Duration duration, String cause) {
    public String describe() {
        long waiting = endOffsetExclusive - Math.max(0, position);
        return partition + " has made no progress for " + duration.toSeconds() + " s"
                + (waiting > 0 ? ", with a lag of " + waiting : "") + ": " + cause;
    }
}
