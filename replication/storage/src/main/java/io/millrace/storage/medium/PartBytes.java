package io.millrace.storage.medium;

import io.millrace.storage.part.ChunkStarts;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The bytes of one part, wherever they lie. For any thread. A call may wait for the network, so the caller holds no lock and is not inside
 * the store.
 */
public interface PartBytes extends PartChunks {
    /** For one thread that reads about that many columns once, side by side and in the order of the granules. */
    default PartChunks pass(int columnCount) {
        return this;
    }

    ChunkStarts chunkStarts(int columnId);

    /** About how many bytes of the file each of these columns takes. A block that columns share counts for the last of them. */
    long[] blockBytes(List<Integer> columnIds);

    PartFile openFile();

    PartInput openPairs();

    /** The file itself, if it is in the file system: what the kernel can send without a copy. */
    Optional<Path> path();
}
