package io.millrace.database.rebalance;

import io.millrace.coordination.codec.Fields;

/**
 * What one shard has of one table. Of a Kafka or Iceberg table, that is its outbox.
 *
 * @param rowCount   also the rows that a mutation is still to remove
 * @param isMutating whether there is an unfinished mutation, such as the one that follows a move
 */
record TableShare(long rowCount, long sizeBytes, long smallestPartBytes, long largestPartBytes, boolean isMutating) {
    static final TableShare NONE = new TableShare(0, 0, 0, 0, false);

    /** Replicas differ for a moment. The one with more counts, so that no shard is taken for empty too early. */
    TableShare orFuller(TableShare other) {
        TableShare fuller = other.rowCount > rowCount ? other : this;
        return new TableShare(fuller.rowCount, fuller.sizeBytes, fuller.smallestPartBytes, fuller.largestPartBytes,
                isMutating || other.isMutating);
    }

    Fields fields() {
        return new Fields().with("rows", rowCount)
                .with("bytes", sizeBytes)
                .with("smallest", smallestPartBytes)
                .with("largest", largestPartBytes)
                .with("mutating", isMutating);
    }

    static TableShare of(Fields fields) {
        return new TableShare(fields.longValue("rows"), fields.longValue("bytes"), fields.longValue("smallest"),
                fields.longValue("largest"), fields.booleanValue("mutating"));
    }
}
