package io.millrace.storage.rocks;

/**
 * Memory and files of a store.
 *
 * @param cacheBytes      limit of the block cache, memtables included; with the blocks that are being read at the moment, about all native
 *                        memory the store takes
 * @param metaBufferBytes size of one memtable of the small records
 * @param maxOpenFiles    file descriptors kept open for part files
 * @param quotaBytes      how large the store's directory may become, with whatever else is in it; a write that does not fit
 *                        fails as on a full disk
 */
public record StoreOptions(long cacheBytes, long metaBufferBytes, int maxOpenFiles, long quotaBytes) {
    public static final StoreOptions DEFAULT = new StoreOptions(64L << 20, 4L << 20, 512);

    public StoreOptions {
        if (metaBufferBytes < 64 << 10 || cacheBytes < 2 * metaBufferBytes || maxOpenFiles < 16) {
            throw new IllegalArgumentException(
                    "a store needs metaBufferBytes >= 65536, cacheBytes >= 2 * metaBufferBytes and "
                            + "maxOpenFiles >= 16: cacheBytes=" + cacheBytes + " metaBufferBytes=" + metaBufferBytes
                            + " maxOpenFiles="
                            + maxOpenFiles);
        }
        if (quotaBytes <= 0) {
            throw new IllegalArgumentException("a store's quota must be positive: quotaBytes=" + quotaBytes);
        }
    }

    /**
     * The default of the cache: an eighth of the heap, if the machine has four times that to spare, and at least 64 MiB.
     *
     * @param machineBytes the memory of the machine or container
     */
    public static long cacheBytesFor(long heapBytes, long machineBytes) {
        return Math.max(DEFAULT.cacheBytes, Math.min(heapBytes / 8, (machineBytes - heapBytes - (1L << 30)) / 4));
    }

    /** An open file takes memory too, so their number follows the cache's size. It stays below a quarter of what the process may open. */
    public static int openFilesFor(long cacheBytes, long descriptorLimit) {
        return Math.clamp(Math.min(cacheBytes >> 17, descriptorLimit / 4), DEFAULT.maxOpenFiles, 1 << 16);
    }

    /** Each shard of the cache has its own lock. It has at least 64 MiB, since blocks may be large. */
    int cacheShardBits() {
        return Math.clamp(Long.numberOfTrailingZeros(Long.highestOneBit(cacheBytes)) - 26, 0, 6);
    }

    /** Without a quota. */
    public StoreOptions(long cacheBytes, long metaBufferBytes, int maxOpenFiles) {
        this(cacheBytes, metaBufferBytes, maxOpenFiles, Long.MAX_VALUE);
    }
}
