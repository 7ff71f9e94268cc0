package io.millrace.rebalance.run;

/**
 * What one shard has of one table. Of a Kafka or Iceberg table, that is its outbox.
 *
 * @param rowCount   also the rows that a mutation is still to remove
 * @param isMutating whether there is an unfinished mutation, such as the one that follows a move
 * @param coldBytes  those of {@code sizeBytes} that are in S3, and that a move would put there again
 */
record TableShare(long rowCount, long sizeBytes, long smallestPartBytes, long largestPartBytes, boolean isMutating,
        long coldBytes) {
    static final TableShare NONE = new TableShare(0, 0, 0, 0, false);

    /** Without cold parts. */
    TableShare(long rowCount, long sizeBytes, long smallestPartBytes, long largestPartBytes, boolean isMutating) {
        this(rowCount, sizeBytes, smallestPartBytes, largestPartBytes, isMutating, 0);
    }

    /** Replicas differ for a moment. The one with more counts, so that no shard is taken for empty too early. */
    TableShare orFuller(TableShare other) {
        TableShare fuller = other.rowCount > rowCount ? other : this;
        return new TableShare(fuller.rowCount, fuller.sizeBytes, fuller.smallestPartBytes, fuller.largestPartBytes,
                isMutating || other.isMutating, fuller.coldBytes);
    }
}
