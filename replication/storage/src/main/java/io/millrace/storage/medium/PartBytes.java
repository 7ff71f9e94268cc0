package io.millrace.storage.medium;

import io.millrace.storage.part.ChunkStarts;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of one part, wherever they lie. For any thread. A call may wait for the network, so the caller holds no lock and is not inside
 * the store.
 */
public interface PartBytes {
    /** One value, its checksum compared; null when there is no such pair. */
    byte @Nullable [] chunk(int columnId, int granule, int stream);

    /** Whether the column's first chunk is followed by streams. It is for estimates, and may miss small ones. */
    default boolean hasStreams(int columnId) {
        return chunk(columnId, 0, 1) != null;
    }

    ChunkStarts chunkStarts(int columnId);

    /** About how many bytes of the file each of these columns takes. A block that columns share counts for the last of them. */
    long[] blockBytes(List<Integer> columnIds);

    PartFile openFile();

    PartInput openPairs();

    /** The file itself, if it is in the file system: what the kernel can send without a copy. */
    Optional<Path> path();
}
