package io.millrace.storage.partition;

import io.millrace.storage.table.InsertRows;
import io.millrace.values.type.Block;

/** Makes rows from elsewhere fit one table. */
public interface RowAdapter {
    /** Takes some of the table's columns by name, perhaps in other types. Gives all columns of its layout, with key and partitions. */
    InsertRows adapt(Block rows);

    /** Applies the table's later changes of type to rows that it stored under this version of its schema. */
    Block upgrade(Block rows, int schemaVersion);
}
