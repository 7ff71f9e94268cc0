package io.millrace.pipelines.state;

import io.millrace.database.system.OutboxStatus;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.storage.part.BinaryCodec;

/**
 * The worst of the outboxes that one Kafka table's views write to.
 *
 * @param topicDelaySeconds  the age of the oldest message that is not in its topic yet
 * @param lakeOverdueSeconds for how long rows should have been in their Iceberg table
 * @param error              why rows wait, with the name of their Kafka or Iceberg table; empty for none
 */
record OutboxShare(long topicDelaySeconds, long lakeOverdueSeconds, boolean isLakeFull, String error) {
    static final OutboxShare NONE = new OutboxShare(0, 0, false, "");
    static final BinaryCodec<OutboxShare> CODEC = BinaryCodec.of(OutboxShare.class);

    static OutboxShare of(QualifiedName table, OutboxStatus status) {
        String error = status.reason().isEmpty() || status.unsentBlocks() == 0 ? "" : table + ": " + status.reason();
        return switch (status.details()) {
            case OutboxStatus.OfTopic _ -> new OutboxShare(status.delaySeconds(), 0, false, error);
            case OutboxStatus.OfLake _ -> new OutboxShare(0, status.overdueSeconds(), status.isFull(), error);
        };
    }

    /** Only a node that has tried to send knows the error. */
    OutboxShare worst(OutboxShare other) {
        boolean keepsError = other.error.isEmpty()
                || (!error.isEmpty() && lakeOverdueSeconds >= other.lakeOverdueSeconds);
        return new OutboxShare(Math.max(topicDelaySeconds, other.topicDelaySeconds),
                Math.max(lakeOverdueSeconds, other.lakeOverdueSeconds), isLakeFull || other.isLakeFull,
                keepsError ? error : other.error);
    }
}
