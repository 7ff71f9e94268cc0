package io.millrace.sql.table;

import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;

/** Finds a row for each key. The keys come as columns, with or without Nullable and LowCardinality; NULL matches nothing. Thread-safe. */
public interface KeySearch {
    /** The column's value for each key; the default of its type where there is no row. */
    Column values(String column, Column[] keys, int keyCount);

    /** UInt8: whether there is a row for each key. */
    Column has(Column[] keys, int keyCount);

    /** A search among rows that are all in memory. */
    interface InMemory extends KeySearch {
        /** A view of the rows. */
        Block block();

        /** The row of each key, or the number of rows if there is none. */
        int[] find(Column[] keys, int keyCount);

        /** The values at rows that {@link #find} gave; the type's default for a missing key. */
        Column gather(String column, int[] found);

        int rowCount();

        @Override
        default Column values(String column, Column[] keys, int keyCount) {
            return gather(column, find(keys, keyCount));
        }

        @Override
        default Column has(Column[] keys, int keyCount) {
            int[] found = find(keys, keyCount);
            byte[] has = new byte[keyCount];
            for (int row = 0; row < keyCount; row++) {
                has[row] = (byte) (found[row] < rowCount() ? 1 : 0);
            }
            return ColumnShapes.ofBytes(has, keyCount);
        }
    }
}
