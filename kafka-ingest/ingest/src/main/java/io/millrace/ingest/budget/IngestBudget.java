package io.millrace.ingest.budget;

import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.time.Ticker;
import io.millrace.values.allowance.MemoryBudget;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how much ingestion memory each consumer holds, and which consumers wait. It only counts, and never blocks. What is held above the
 * floor is borrowed from the statements. For any thread.
 */
public final class IngestBudget {
    /** When the queue has not moved for this long, the consumers that hold memory count as stuck. */
    static final Duration TIMEOUT = Duration.ofSeconds(15);
    /** A waiter asks twice a second. One that has not for so long is busy or hangs, and loses its place. */
    static final Duration SILENCE = Duration.ofSeconds(6);
    static final int TURNS_AT_ONCE = 6;
    /** This part of the statements' budget is never borrowed. */
    private static final int SPARED_PART = 8;

    private final long floorBytes;
    private final long ceilingBytes;
    private final MemoryBudget statements;
    private final Ticker ticker;
    // Guarded by this.
    private final Map<Account, Long> held = new HashMap<>();
    private final SequencedMap<Account, Long> line = new LinkedHashMap<>();
    private long heldBytes;
    private long lineMovedNs;
    private long turnCount;
    private @Nullable Account overdrawn;

    public IngestBudget(long floorBytes, long ceilingBytes, MemoryBudget statements, Ticker ticker) {
        if (floorBytes < 1 || ceilingBytes < floorBytes) {
            throw new IllegalArgumentException("floorBytes=" + floorBytes + " ceilingBytes=" + ceilingBytes);
        }
        this.floorBytes = floorBytes;
        this.ceilingBytes = ceilingBytes;
        this.statements = statements;
        this.ticker = ticker;
    }

    /** Three sixteenths of the heap, and as much again if statements leave it. With their half, eleven sixteenths are given out. */
    public static IngestBudget ofHeap(MemoryBudget statements) {
        long ceilingBytes = ceilingBytesFor(Runtime.getRuntime().maxMemory());
        return new IngestBudget(ceilingBytes / 2, ceilingBytes, statements, Ticker.SYSTEM);
    }

    static long ceilingBytesFor(long heapBytes) {
        return heapBytes / 16 * 6;
    }

    /** For work outside a node. */
    public static IngestBudget unlimited() {
        return new IngestBudget(1L << 50, 1L << 50, new MemoryBudget(0), Ticker.SYSTEM);
    }

    /** Returns this. */
    public IngestBudget shownIn(Meters meters) {
        meters.gauge("millrace_ingest_memory_bytes", "Heap that Kafka consumers hold for fetches and blocks.",
                this::heldBytes);
        meters.gauge("millrace_ingest_memory_limit_bytes", "Heap that Kafka consumers may hold now.", this::limitBytes);
        meters.gauge("millrace_ingest_memory_waiting_consumers", "Kafka consumers that wait for memory.",
                this::waitingCount);
        meters.gauge("millrace_ingest_memory_turns_total", "Times that a Kafka consumer got memory after it was short.",
                this::turnCount);
        return this;
    }

    /** {@code wake} is called, on any thread, when the account is at the head of the queue and memory may have become free. */
    Account newAccount(Runnable wake) {
        return new Account(wake);
    }

    public synchronized long heldBytes() {
        return heldBytes;
    }

    public synchronized long limitBytes() {
        long lendable = statements.limitBytes() - statements.limitBytes() / SPARED_PART;
        return floorBytes
                + Math.clamp(lendable - statements.takenBytes() + borrowedBytes(), 0, ceilingBytes - floorBytes);
    }

    long ceilingBytes() {
        return ceilingBytes;
    }

    long turnBytes() {
        return limitBytes() / TURNS_AT_ONCE;
    }

    public synchronized int waitingCount() {
        return line.size();
    }

    private synchronized long turnCount() {
        return turnCount;
    }

    private long borrowedBytes() {
        return Math.max(0, heldBytes - floorBytes);
    }

    /** Only the head of the queue can take a grant, and only on its own thread, so a silent one must not block the others. */
    private void dropSilent() {
        while (!line.isEmpty() && ticker.nanoTime() - line.firstEntry().getKey().askedNs > SILENCE.toNanos()) {
            line.pollFirstEntry();
        }
    }

    private void wakeFirst() {
        Map.Entry<Account, Long> first;
        synchronized (this) {
            first = line.firstEntry();
        }
        if (first != null) {
            first.getKey().wake.run();
        }
    }

    /** What one consumer holds. All amounts are totals, not changes. */
    final class Account {
        private final Runnable wake;
        private long askedNs;

        private Account(Runnable wake) {
            this.wake = wake;
        }

        long bytes() {
            synchronized (IngestBudget.this) {
                return held.getOrDefault(this, 0L);
            }
        }

        /** Consumers that hold little do not count: most tables of a large node only trickle. */
        long shareBytes() {
            synchronized (IngestBudget.this) {
                long turnBytes = turnBytes();
                long others = held.entrySet()
                        .stream()
                        .filter(each -> each.getKey() != this && each.getValue() >= turnBytes / 2)
                        .count();
                return Math.max(turnBytes, limitBytes() / (1 + others + line.size()));
            }
        }

        /** Step 1. False, and nothing changes, if it may not have so much now. */
        boolean tryGrow(long bytes) {
            synchronized (IngestBudget.this) {
                if (bytes <= bytes()) {
                    return true;
                }
                dropSilent();
                if (!line.isEmpty() || bytes > shareBytes() || !fits(bytes)) {
                    return false;
                }
                set(bytes);
                return true;
            }
        }

        /** Sets the amount without asking: to give memory back, or to account for what is already allocated. */
        void hold(long bytes) {
            boolean isLess;
            synchronized (IngestBudget.this) {
                isLess = bytes < bytes();
                set(bytes);
            }
            if (isLess) {
                wakeFirst();
            }
        }

        /** Steps 4 and 5: joins the queue, or stays in it. True when it has got the bytes and has left the queue. */
        boolean tryTurn(long bytes) {
            synchronized (IngestBudget.this) {
                if (bytes() > 0) {
                    throw new IllegalStateException("waits for memory while it holds " + bytes() + " bytes");
                }
                askedNs = ticker.nanoTime();
                dropSilent();
                if (line.isEmpty()) {
                    lineMovedNs = ticker.nanoTime();
                }
                line.put(this, bytes);
                if (line.firstEntry().getKey() != this) {
                    return false;
                }
                if (fits(bytes)) {
                    lineMovedNs = ticker.nanoTime();
                } else if (overdrawn == null
                        && (heldBytes == 0 || ticker.nanoTime() - lineMovedNs >= TIMEOUT.toNanos())) {
                    overdrawn = this;
                } else {
                    return false;
                }
                line.remove(this);
                turnCount++;
                set(bytes);
            }
            wakeFirst();
            return true;
        }

        /** Whether the waiters need more than the free memory plus what larger accounts hold. */
        boolean isAskedToGiveBack() {
            synchronized (IngestBudget.this) {
                dropSilent();
                long own = bytes();
                if (line.isEmpty() || own == 0) {
                    return false;
                }
                long wanted = line.values().stream().mapToLong(Long::longValue).sum();
                long larger = held.values().stream().filter(each -> each > own).mapToLong(Long::longValue).sum();
                // The larger ones may be stuck.
                boolean isSlow = ticker.nanoTime() - lineMovedNs >= TIMEOUT.toNanos() / 3;
                return isSlow || wanted > limitBytes() - heldBytes + larger;
            }
        }

        /** Gives all memory back and leaves the queue. */
        void clear() {
            synchronized (IngestBudget.this) {
                line.remove(this);
                set(0);
            }
            wakeFirst();
        }

        private boolean fits(long bytes) {
            return heldBytes - bytes() + bytes <= limitBytes();
        }

        private void set(long bytes) {
            long borrowedBefore = borrowedBytes();
            heldBytes += bytes - bytes();
            statements.lend(borrowedBytes() - borrowedBefore);
            if (bytes == 0) {
                held.remove(this);
            } else {
                held.put(this, bytes);
            }
            if (overdrawn != null && (heldBytes <= limitBytes() || !held.containsKey(overdrawn))) {
                overdrawn = null;
            }
        }
    }
}
