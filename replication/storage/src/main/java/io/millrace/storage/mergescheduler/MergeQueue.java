package io.millrace.storage.mergescheduler;

import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.time.Ticker;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The table partitions that the merge threads are to look at, and when. Each is listed at most once. For any thread. */
final class MergeQueue {
    private static final Duration IDLE = Duration.ofHours(1);

    /** One table partition: its cold parts, or the others. */
    record Visit(UUID tableId, String partition, boolean isCold) {}

    private record Planned(Visit visit, long dueNs, long number) {}

    private final Ticker ticker;
    private final Signal changed;
    private final Map<Visit, Planned> planned = new HashMap<>();
    private final NavigableSet<Planned> byTime = new TreeSet<>((a,
            b) -> a.dueNs() == b.dueNs() ? Long.compare(a.number(), b.number()) : Long.signum(a.dueNs() - b.dueNs()));
    private long plannedCount;
    private volatile boolean isClosed;

    MergeQueue(Ticker ticker, Signal changed) {
        this.ticker = ticker;
        this.changed = changed;
    }

    /** Plans a visit, unless an earlier one is planned. */
    void plan(Visit visit, Duration delay) {
        synchronized (this) {
            Planned next = new Planned(visit, ticker.nanoTime() + delay.toNanos(), plannedCount++);
            Planned before = planned.get(visit);
            if (before != null) {
                if (before.dueNs() - next.dueNs() <= 0) {
                    return;
                }
                byTime.remove(before);
            }
            planned.put(visit, next);
            byTime.add(next);
        }
        changed.raise();
    }

    /** Waits for a visit that is due; null when closed. */
    @Nullable
    Visit take() throws InterruptedException {
        while (true) {
            long seen = changed.count();
            if (isClosed) {
                return null;
            }
            Duration pause;
            synchronized (this) {
                pause = byTime.isEmpty() ? IDLE : Duration.ofNanos(byTime.first().dueNs() - ticker.nanoTime());
                if (!pause.isPositive()) {
                    Visit due = byTime.removeFirst().visit();
                    planned.remove(due);
                    return due;
                }
            }
            changed.awaitBeyond(seen, pause);
        }
    }

    void close() {
        isClosed = true;
        changed.raise();
    }
}
