package io.millrace.database.table.deduplication;

import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringColumn;

/** Rows of one stream that have passed and are still in memory, in the order of their offsets. */
record PassedKeys(LongColumn offsets, LongColumn timesMs, LongColumn hashes,
        StringColumn keys) implements RepeatSearch.Earlier {
    /** A view. */
    PassedKeys slice(int fromRow, int endRowExclusive) {
        return new PassedKeys(offsets.slice(fromRow, endRowExclusive), timesMs.slice(fromRow, endRowExclusive),
                hashes.slice(fromRow, endRowExclusive), keys.slice(fromRow, endRowExclusive));
    }
}
