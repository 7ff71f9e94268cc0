package io.millrace.storage.store;

import io.millrace.storage.medium.Medium;
import java.util.Optional;

/**
 * The free space of a store's disk, and the reserve that new rows must leave. Drops, TTL and merges may use the reserve, so that a node can
 * always make room. For any thread.
 */
public final class DiskRoom {
    private static final long LARGEST_DEFAULT_RESERVE_BYTES = 64 << 20;

    private final Medium medium;
    private volatile long keepFreeBytes;
    private volatile long refusedBytes;

    DiskRoom(Medium medium) {
        this.medium = medium;
    }

    /** Sets {@code keep_free_space_bytes}. */
    public void keepFree(long bytes) {
        keepFreeBytes = bytes;
    }

    public long keepFreeBytes() {
        return keepFreeBytes;
    }

    /** Without what is kept free. */
    public long totalBytes() {
        return Math.max(0, medium.totalBytes() - keepFreeBytes);
    }

    /** Without what is kept free. */
    public long freeBytes() {
        return Math.max(0, medium.freeBytes() - keepFreeBytes);
    }

    /**
     * Why so many bytes of new rows must not be written now; empty if they may.
     *
     * @param minFreeBytes what must be free besides {@link #keepFreeBytes}
     */
    public Optional<String> refusal(long sizeBytes, long minFreeBytes) {
        long neededBytes = Math.max(minFreeBytes, withReserve(sizeBytes));
        long freeBytes = freeBytes();
        if (freeBytes >= neededBytes) {
            return Optional.empty();
        }
        refusedBytes = Math.min(sizeBytes, defaultReserveBytes());
        return Optional.of("No space left in " + medium.place() + ": " + freeBytes + " bytes are free"
                + (keepFreeBytes == 0 ? "" : " besides keep_free_space_bytes") + ", and " + neededBytes
                + " are needed");
    }

    /** Whether the rows that were last refused would still be. One very large part does not make the disk full. */
    public boolean isFull() {
        return freeBytes() <= withReserve(refusedBytes);
    }

    private long withReserve(long sizeBytes) {
        return sizeBytes + Math.max(0, defaultReserveBytes() - keepFreeBytes);
    }

    private long defaultReserveBytes() {
        return Math.min(LARGEST_DEFAULT_RESERVE_BYTES, medium.totalBytes() / 100);
    }
}
