package io.millrace.formats.tagged;

import io.millrace.values.text.ByteSink;
import io.millrace.values.type.Block;

/** Writes rows of one format. Owned by one thread. */
public interface TaggedOutput {
    void write(Block block, int row, ByteSink out);
}
