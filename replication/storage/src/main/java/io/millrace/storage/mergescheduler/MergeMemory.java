package io.millrace.storage.mergescheduler;

/**
 * Admits background merges while their estimates fit together. One merge at a time may be <i>wide</i>: it needs more than the usual
 * limit, and counts only with that limit, so that it neither waits for an idle node nor holds up small merges. For any thread.
 */
final class MergeMemory {
    private final MergeLimits limits;
    private long reservedBytes;
    private boolean hasWide;

    MergeMemory(MergeLimits limits) {
        this.limits = limits;
    }

    /** Pair a success with {@link #release}. */
    synchronized boolean tryReserve(long estimateBytes) {
        boolean isWide = estimateBytes > limits.memoryBytes();
        long afterBytes = reservedBytes + Math.min(estimateBytes, limits.memoryBytes());
        if ((isWide && hasWide) || afterBytes > limits.totalBytes()) {
            return false;
        }
        hasWide |= isWide;
        reservedBytes = afterBytes;
        return true;
    }

    synchronized void release(long estimateBytes) {
        hasWide &= estimateBytes <= limits.memoryBytes();
        reservedBytes -= Math.min(estimateBytes, limits.memoryBytes());
    }
}
