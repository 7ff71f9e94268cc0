package io.millrace.values.allowance;

import java.util.concurrent.atomic.AtomicLong;

/** The part of the heap that all statements of a node share. Thread-safe. */
public final class MemoryBudget {
    private final long limitBytes;
    private final AtomicLong takenBytes = new AtomicLong();

    public MemoryBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Half of the heap; the other half is for ingestion, and for what nobody counts. */
    public static MemoryBudget ofHeap() {
        return new MemoryBudget(Runtime.getRuntime().maxMemory() / 2);
    }

    public long limitBytes() {
        return limitBytes;
    }

    public long takenBytes() {
        return takenBytes.get();
    }

    /** @return false, and nothing is taken, when so much is not left */
    boolean take(long bytes) {
        if (takenBytes.addAndGet(bytes) <= limitBytes) {
            return true;
        }
        takenBytes.addAndGet(-bytes);
        return false;
    }

    void giveBack(long bytes) {
        takenBytes.addAndGet(-bytes);
    }
}
