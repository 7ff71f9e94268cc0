package io.millrace.sql.table;

import io.millrace.values.column.Column;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that have the rows of a table: one for each shard. They run a <i>fragment</i>, the lower part of a plan, with
 * {@code Fragments.run}. An implementation carries fragments and batches, and looks into neither. Thread-safe.
 */
public interface TableSpread {
    /** The virtual column with the number of a row's shard. */
    String SHARD_NUMBER = "_shard_num";

    /** What each node reads, as it would stand after FROM: a table with its database, or a table function. */
    String source();

    /** All shards, also those that a query skips. */
    int shardCount();

    /** Whether a running node of one of the shards has the previous release. */
    boolean hasOlderNode();

    /**
     * The same shards, if rows with equal values in these columns are known to be on one shard. Their {@link #open} fails if that is no
     * longer so.
     */
    default Optional<TableSpread> keepingTogether(Set<String> columns) {
        return Optional.empty();
    }

    /**
     * Starts a fragment on all shards at once. It may read other tables of a shard besides the {@link #source}, or instead of it.
     *
     * @param scan what the fragment wants of the source, for skipping shards; empty if none may be skipped
     * @throws io.millrace.values.error.UserException a shard rejects the fragment or is unreachable
     */
    Answers open(byte[] fragment, Optional<ScanRequest> scan, QueryContext context);

    /**
     * One stream of batches for each shard that was asked, in the order of the shards' numbers. No two have the same number. Each shard
     * works ahead of its reader by a few batches. What the shards read is counted with {@link QueryContext#addRead}, and
     * checked with {@link ReadLimits#ofAllShards}. A wait ends
     * with the error of any shard, and when the query has to stop. Owned by the thread that opened it.
     */
    interface Answers extends AutoCloseable {
        int count();

        /** Waits for the next batch of a stream; null at its end. The columns of a batch may differ in their numbers of rows. */
        @Nullable
        List<Column> next(int stream);

        /**
         * Waits until {@link #next} would not wait for one of the streams that have not given their null yet, and returns that stream.
         * There must be one. Those that are ready take turns.
         */
        int awaitAny();

        /** Stops the shards that still work. Idempotent. */
        @Override
        void close();
    }
}
