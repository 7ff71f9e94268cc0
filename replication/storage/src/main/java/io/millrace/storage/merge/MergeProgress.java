package io.millrace.storage.merge;

import java.util.concurrent.atomic.AtomicLong;

/** How far one merge is. The merging thread writes it; any thread may read it. */
public final class MergeProgress {
    private final AtomicLong rowsRead = new AtomicLong();
    private final AtomicLong bytesRead = new AtomicLong();
    private final AtomicLong rowsWritten = new AtomicLong();
    private final AtomicLong bytesWritten = new AtomicLong();
    private volatile long memoryBytes;

    public long rowsRead() {
        return rowsRead.get();
    }

    /** Of values in memory. */
    public long bytesRead() {
        return bytesRead.get();
    }

    public long rowsWritten() {
        return rowsWritten.get();
    }

    /** Of values in memory. */
    public long bytesWritten() {
        return bytesWritten.get();
    }

    /** What the merge holds now, roughly. */
    public long memoryBytes() {
        return memoryBytes;
    }

    void read(int rowCount, long sizeBytes) {
        rowsRead.addAndGet(rowCount);
        bytesRead.addAndGet(sizeBytes);
    }

    void wrote(int rowCount, long sizeBytes) {
        rowsWritten.addAndGet(rowCount);
        bytesWritten.addAndGet(sizeBytes);
    }

    void holds(long sizeBytes) {
        memoryBytes = sizeBytes;
    }
}
