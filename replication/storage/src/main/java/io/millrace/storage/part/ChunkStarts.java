package io.millrace.storage.part;

import org.jspecify.annotations.Nullable;

/** Reads the first bytes of the chunks of one column of a part, and does not decompress the rest. For any thread. */
@FunctionalInterface
public interface ChunkStarts {
    ChunkStarts NONE = (granule, sizeBytes) -> null;

    /**
     * That many bytes, or all of a shorter chunk. Null if they cannot be had in this way, also when they are damaged: reading the whole
     * chunk gives the cause.
     */
    byte @Nullable [] read(int granule, int sizeBytes);
}
