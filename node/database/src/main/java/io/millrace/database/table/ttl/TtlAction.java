package io.millrace.database.table.ttl;

import io.millrace.storage.merge.MergeRule;
import io.millrace.values.type.Block;
import java.util.stream.Stream;

/** What happens to expired rows. Immutable. */
sealed interface TtlAction permits RowDeletion, RowGrouping, ColumnReset {

    Expiry expiry();

    MergeRule at(long nowSeconds);

    /** The columns that {@link #firstChange} needs, besides those of the expiry. */
    Stream<String> requiredColumns();

    /**
     * The time from which the action would change these rows.
     *
     * @param times the expiry of each row
     */
    long firstChange(Block rows, long[] times, long nowSeconds);
}
