package io.millrace.storage.merge;

import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Rows in key order, block by block. Rows with one key may span blocks, and a block may be empty. Owned by one thread. */
@FunctionalInterface
public interface SortedRows {
    /** The next block, which stays valid; null at the end and ever after. */
    @Nullable
    KeyedBlock next();

    /** Blocks that are in key order already. */
    static SortedRows of(List<KeyedBlock> blocks) {
        Iterator<KeyedBlock> each = blocks.iterator();
        return () -> each.hasNext() ? each.next() : null;
    }
}
