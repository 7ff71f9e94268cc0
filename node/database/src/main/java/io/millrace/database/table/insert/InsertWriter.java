package io.millrace.database.table.insert;

import io.millrace.formats.input.OmittedMask;
import io.millrace.sql.table.TableDefinition;
import io.millrace.values.type.Block;
import org.jspecify.annotations.Nullable;

/** Takes the blocks of one INSERT. Owned by the inserting thread. */
public interface InsertWriter {
    /** The table as it was when the INSERT began. */
    TableDefinition definition();

    /**
     * @param block some of the table's columns
     * @param omitted cells that want their DEFAULT, or null
     */
    void write(Block block, @Nullable OmittedMask omitted);

    long writtenRows();

    long writtenBytes();
}
