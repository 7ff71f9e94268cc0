package io.millrace.database.table.iceberg;

import io.millrace.values.type.DataType;

/** The engine of an Iceberg table with ORDER BY, whose rows are those of one incremental view. */
public interface KeyedLake {
    /** Returns the type in which Iceberg keeps such values: the same one, or a text where Iceberg has none. The engine need not be open. */
    DataType typeFor(DataType type);

    /**
     * Makes the rows of the Iceberg table equal to these, in one snapshot, or leaves it alone if they are. It can be repeated after any failure.
     *
     * @throws UserException the lake cannot be reached, has been changed by others, or cannot hold a value
     */
    void upsert(ViewRows rows);
}
