package io.millrace.storage.merge;

import io.millrace.coordination.log.PartId;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** How far one merge is. The merging thread writes it; any thread may read it. */
public final class MergeProgress {
    private final AtomicLong rowsRead = new AtomicLong();
    private final AtomicLong bytesRead = new AtomicLong();
    private final AtomicLong rowsWritten = new AtomicLong();
    private final AtomicLong bytesWritten = new AtomicLong();
    private volatile long memoryBytes;
    private volatile @Nullable Output output;
    private final AtomicLong peakMemoryBytes = new AtomicLong();

    /** The part that is being written, and the Java thread that writes it. */
    public record Output(PartId part, int columnCount, long threadId) {}

    public Optional<Output> output() {
        return Optional.ofNullable(output);
    }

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

    public long peakMemoryBytes() {
        return peakMemoryBytes.get();
    }

    void writes(PartId part, int columnCount) {
        output = new Output(part, columnCount, Thread.currentThread().threadId());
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
        peakMemoryBytes.accumulateAndGet(sizeBytes, Math::max);
    }
}
