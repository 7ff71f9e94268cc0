package io.millrace.values.allowance;

import org.jspecify.annotations.Nullable;

/** The memory of one statement and all its tasks. It asks its budget in steps, and so seldom. Thread-safe. */
final class QueryAccount {
    private static final int STEP_BYTES = 1 << 20;
    private static final int MAX_SPARE_BYTES = 4 * STEP_BYTES;

    private final MemoryBudget budget;
    private final long limitBytes;
    private volatile Runnable relief = () -> {};
    // Written while this is locked.
    private volatile long usedBytes;
    private volatile long peakBytes;
    private volatile long takenBytes;

    QueryAccount(MemoryBudget budget, long limitBytes) {
        this.budget = budget;
        this.limitBytes = limitBytes;
    }

    /** A new account with the same limit. */
    QueryAccount in(MemoryBudget other) {
        return new QueryAccount(other, limitBytes);
    }

    void onShortage(Runnable value) {
        relief = value;
    }

    void relieve() {
        relief.run();
    }

    /** @return null if the memory was taken; otherwise the reason, and nothing is taken */
    synchronized @Nullable Shortage take(long bytes) {
        long used = usedBytes + bytes;
        if (used > limitBytes) {
            return new Shortage("Query memory limit exceeded", used, limitBytes);
        }
        if (used > takenBytes) {
            long more = used - takenBytes;
            long spare = budget.freeBytes() - more > 4L * MAX_SPARE_BYTES ? STEP_BYTES : 0;
            Shortage shortage = budget.take(more + spare);
            if (shortage != null) {
                return shortage;
            }
            takenBytes = used + spare;
        }
        usedBytes = used;
        peakBytes = Math.max(peakBytes, used);
        return null;
    }

    synchronized void giveBack(long bytes) {
        usedBytes = Math.max(0, usedBytes - bytes); // a task may end after close
        if (takenBytes - usedBytes > MAX_SPARE_BYTES) {
            budget.giveBack(takenBytes - usedBytes);
            takenBytes = usedBytes;
        }
    }

    synchronized void close() {
        budget.giveBack(takenBytes);
        takenBytes = 0;
        usedBytes = 0;
    }

    long budgetBytes() {
        return budget.limitBytes();
    }

    long limitBytes() {
        return Math.min(limitBytes, budget.limitBytes());
    }

    long freeBytes() {
        return Math.max(0, Math.min(limitBytes, budget.freeBytes() + takenBytes) - usedBytes);
    }

    long usedBytes() {
        return usedBytes;
    }

    long peakBytes() {
        return peakBytes;
    }
}
