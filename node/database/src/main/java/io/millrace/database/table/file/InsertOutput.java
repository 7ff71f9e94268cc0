package io.millrace.database.table.file;

import io.millrace.values.type.Block;

/** The rows of one insert on their way into files, which get them at the commit. Owned by one thread. */
public interface InsertOutput extends AutoCloseable {
    void write(Block rows);

    void commit();

    /** Without a commit, nothing has changed. */
    @Override
    void close();
}
