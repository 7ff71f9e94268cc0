package io.millrace.formats.layout;

import io.millrace.values.text.ByteSink;
import io.millrace.values.type.Block;

/**
 * Writes blocks of one schema in one format: {@link #begin}, any number of {@link #write}, {@link #end}. Afterwards it can begin
 * anew. A single row is written as a slice of a block. Owned by one thread.
 */
public interface BlockEncoder {
    /** What stands before the first row, if anything does. */
    default void begin(ByteSink out) {}

    /** Rows; a format may hold some back until {@link #end}. */
    void write(Block block, ByteSink out);

    /** What stands after the last row, if anything does. */
    default void end(OutputStatistics statistics, ByteSink out) {}

    /** For HTTP, e.g. {@code application/json; charset=UTF-8}. The default is that of the binary formats. */
    default String contentType() {
        return "application/octet-stream";
    }

    /** About the size of the rows that it holds back. */
    default long heldBytes() {
        return 0;
    }
}
