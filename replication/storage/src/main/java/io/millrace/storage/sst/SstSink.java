package io.millrace.storage.sst;

import io.millrace.storage.part.ChunkSink;

/** Takes the pairs of a part in ascending order of keys, one by one or in finished blocks. Owned by one thread. */
public interface SstSink extends ChunkSink {
    /** Its bytes must be copied: the array is reused. */
    void putBlock(StoredBlock block);
}
