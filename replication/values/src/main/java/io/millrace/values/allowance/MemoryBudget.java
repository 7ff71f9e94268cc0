package io.millrace.values.allowance;

import java.util.concurrent.atomic.AtomicLong;

/** The part of the heap that all statements of a node share. Thread-safe. */
public final class MemoryBudget {
    private final long limitBytes;
    private final AtomicLong takenBytes = new AtomicLong();

    public MemoryBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Half of the heap. Ingestion has a floor of its own, and borrows from here what it needs beyond. */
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

    /** Counts what another budget uses of this one; negative when it is returned. The borrower looks first whether so much is left. */
    public void lend(long bytes) {
        takenBytes.addAndGet(bytes);
    }

    void giveBack(long bytes) {
        takenBytes.addAndGet(-bytes);
    }
}
