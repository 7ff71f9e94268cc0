package io.millrace.storage.cold;

/**
 * The heap that one cold disk may take.
 *
 * @param downloadBytes for what is fetched ahead. A block that a reader is about to read comes on top
 */
record ColdMemory(long indexBytes, long decodedBytes, long downloadBytes) {
    static ColdMemory ofHeap() {
        long heapBytes = Runtime.getRuntime().maxMemory();
        return new ColdMemory(heapBytes / 64, Math.min(heapBytes / 32, 64 << 20), Math.min(heapBytes / 16, 256 << 20));
    }
}
