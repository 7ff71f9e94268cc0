package io.millrace.storage.mergescheduler;

/** Tells whether this node inserts so fast that merges should give way. For any thread. */
final class InsertLoad {
    /** Inserts count less as they get older, by a factor of e in this time. */
    private static final double DECAY_NS = 3e9;
    /** About 4 MiB of values a second. */
    private static final double HEAVY_BYTES = 12 << 20;

    private double recentBytes;
    private long updatedNs;

    InsertLoad(long nowNs) {
        this.updatedNs = nowNs;
    }

    synchronized void add(long sizeBytes, long nowNs) {
        recentBytes = bytesAt(nowNs) + sizeBytes;
        updatedNs = nowNs;
    }

    synchronized boolean isHeavy(long nowNs) {
        return bytesAt(nowNs) > HEAVY_BYTES;
    }

    private double bytesAt(long nowNs) {
        return recentBytes * Math.exp((updatedNs - nowNs) / DECAY_NS);
    }
}
