package io.millrace.database.table.deduplication;

import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringColumn;

/**
 * The keys of the rows of one topic partition that deduplication has kept, in the order of their offsets. They are held in memory, so they
 * can be indexed or searched without reading their stored copy from disk.
 */
record PassedKeys(LongColumn offsets, LongColumn timesMs, LongColumn hashes,
        StringColumn keys) implements RepeatSearch.Earlier {
    /** Returns a view of a range of rows, which shares the arrays of this object. */
    PassedKeys slice(int fromRow, int endRowExclusive) {
        return new PassedKeys(offsets.slice(fromRow, endRowExclusive), timesMs.slice(fromRow, endRowExclusive),
                hashes.slice(fromRow, endRowExclusive), keys.slice(fromRow, endRowExclusive));
    }
}
