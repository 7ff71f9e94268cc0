package io.millrace.values.allowance;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The part of the heap that all statements of a node share, or one user's part of that. Thread-safe. */
public final class MemoryBudget {
    private final @Nullable MemoryBudget whole;
    private final long limitBytes;
    private final AtomicLong takenBytes;
    private final Map<String, AtomicLong> takenByUser = new ConcurrentHashMap<>();
    private final List<Runnable> reliefs = new CopyOnWriteArrayList<>();

    public MemoryBudget(long limitBytes) {
        this(null, limitBytes, new AtomicLong());
    }

    private MemoryBudget(@Nullable MemoryBudget whole, long limitBytes, AtomicLong takenBytes) {
        this.whole = whole;
        this.limitBytes = limitBytes;
        this.takenBytes = takenBytes;
    }

    /** Half of the heap. Ingestion has a floor of its own, and borrows from here what it needs beyond. */
    public static MemoryBudget ofHeap() {
        return new MemoryBudget(Runtime.getRuntime().maxMemory() / 2);
    }

    /**
     * The budget for one statement of a user. It counts all statements of that user.
     *
     * @param userLimitBytes the statement's {@code max_memory_usage_for_user}; 0 for none
     */
    public MemoryBudget ofUser(String user, long userLimitBytes) {
        return new MemoryBudget(this, userLimitBytes == 0 ? Long.MAX_VALUE : userLimitBytes,
                takenByUser.computeIfAbsent(user, _ -> new AtomicLong()));
    }

    public long limitBytes() {
        return whole == null ? limitBytes : Math.min(limitBytes, whole.limitBytes());
    }

    public long takenBytes() {
        return takenBytes.get();
    }

    long freeBytes() {
        long free = limitBytes - takenBytes.get();
        return whole == null ? free : Math.min(free, whole.freeBytes());
    }

    /** @return null if the memory was taken; otherwise the reason, and nothing is taken */
    @Nullable
    Shortage take(long bytes) {
        long taken = takenBytes.addAndGet(bytes);
        if (taken > limitBytes && !reliefs.isEmpty()) {
            reliefs.forEach(Runnable::run);
            taken = takenBytes.get();
        }
        Shortage shortage = taken > limitBytes
                ? new Shortage((whole == null ? "(total)" : "User") + " memory limit exceeded", taken, limitBytes)
                : whole == null ? null : whole.take(bytes);
        if (shortage != null) {
            takenBytes.addAndGet(-bytes);
        }
        return shortage;
    }

    /** Adds a callback with which a cache returns what it was {@linkplain #lend lent}, before this budget refuses memory. It must not wait. */
    public void onShortage(Runnable relief) {
        reliefs.add(relief);
    }

    /** Counts what another budget uses of this one; negative when it is returned. The borrower looks first whether so much is left. */
    public void lend(long bytes) {
        giveBack(-bytes);
    }

    void giveBack(long bytes) {
        takenBytes.addAndGet(-bytes);
        if (whole != null) {
            whole.giveBack(bytes);
        }
    }
}
