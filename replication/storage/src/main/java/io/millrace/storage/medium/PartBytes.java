package io.millrace.storage.medium;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The bytes of one part, wherever they lie. For any thread. A call may wait for the network, so the caller holds no lock and is not inside
 * the store.
 */
public interface PartBytes extends PartChunks {
    /** For one thread. What it needs to find the chunks stays in memory for as long as the result does. */
    default PartChunks forOneReader() {
        return this;
    }

    /** As {@link #forOneReader}, for chunks that are read once. They displace nothing that queries have cached. */
    default PartChunks forOnePass() {
        return forOneReader();
    }

    /** Whether the column's first chunk is followed by streams. It is for estimates, and may miss small ones. */
    default boolean hasStreams(int columnId) {
        return chunk(columnId, 0, 1) != null;
    }

    /** About how many bytes of the file each of these columns takes. A block that columns share counts for the last of them. */
    long[] blockBytes(List<Integer> columnIds);

    PartFile openFile();

    PartInput openPairs();

    /** The file itself, if it is in the file system: what the kernel can send without a copy. */
    Optional<Path> path();
}
