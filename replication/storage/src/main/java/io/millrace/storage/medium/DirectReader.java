package io.millrace.storage.medium;

import java.util.List;

/** Reads the chunks of a part from its own file, without the database. It holds no open file. For any thread. */
public interface DirectReader extends PartChunks {
    /** As {@link PartDatabase#blockBytes}. */
    default long[] blockBytes(List<Integer> columnIds) {
        return new long[columnIds.size()];
    }
}
