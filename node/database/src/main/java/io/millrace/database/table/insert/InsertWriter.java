package io.millrace.database.table.insert;

import io.millrace.formats.input.OmittedMask;
import io.millrace.sql.table.TableDefinition;
import io.millrace.values.type.Block;
import org.jspecify.annotations.Nullable;

/** Receives the blocks of one INSERT statement and writes them to its table. Not thread-safe; owned by the inserting thread. */
public interface InsertWriter {
    /** Returns the table's definition as it was when the INSERT began. */
    TableDefinition definition();

    /**
     * Writes one block of the INSERT.
     *
     * @param block rows with some or all of the table's columns
     * @param omitted marks the cells that the input left out, which get their column's DEFAULT; null if there are none
     */
    void write(Block block, @Nullable OmittedMask omitted);

    long writtenRows();

    long writtenBytes();
}
