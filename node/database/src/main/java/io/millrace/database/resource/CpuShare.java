package io.millrace.database.resource;

import io.millrace.coordination.meter.BlockStage;
import io.millrace.coordination.meter.Histogram;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.time.Ticker;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Reserves CPU for busy Kafka consumers. The operating system would give each running query as much as a consumer, and an unprivileged
 * JVM has no thread priorities. So while consumers are busy, the threads of queries pause between tasks until together they use no more
 * than the other cores. Thread-safe.
 */
public final class CpuShare {
    /** A query's own thread is not paused during this much initial CPU time, so that a small query does not wait for large ones. */
    static final Duration FREE_START = Duration.ofMillis(20);
    /** A thread that only decodes needs others that fetch, write and merge. */
    private static final double CORES_PER_DECODING_THREAD = 2.5;
    /** If consumers need less than this, the operating system shares well enough. */
    private static final double LEAST_CLAIM_CORES = 0.5;
    /** Queries always get this fraction of the cores. */
    private static final int LEAST_PART = 6;
    private static final long SAMPLE_NS = Duration.ofMillis(200).toNanos();
    private static final long AVERAGED_NS = Duration.ofSeconds(1).toNanos();
    /** Caps a pause: a cancelled query must not sleep for long, and old overuse is forgotten. */
    private static final long MAX_PAUSE_NS = Duration.ofMillis(500).toNanos();
    private static final long MIN_PAUSE_NS = Duration.ofMillis(5).toNanos();
    private static final ThreadLocal<Reading> LAST_READING = new ThreadLocal<>();

    private final int coreCount;
    private final DoubleSupplier busySeconds;
    private final LongSupplier threadCpuNs;
    private final Ticker ticker;
    // Written while this is locked.
    private volatile long sampledNs;
    private volatile double busyThreads;
    private double sampledSeconds;
    /** The time at which the CPU budget of queries will cover what they have used. */
    private long paidUpNs;

    private record Reading(Pace pace, long cpuNs, long timeNs) {}

    /** @param busySeconds all time that consumers have spent decoding and in views */
    CpuShare(int coreCount, DoubleSupplier busySeconds, LongSupplier threadCpuNs, Ticker ticker) {
        this.coreCount = coreCount;
        this.busySeconds = busySeconds;
        this.threadCpuNs = threadCpuNs;
        this.ticker = ticker;
        this.sampledNs = ticker.nanoTime();
        this.paidUpNs = sampledNs;
    }

    /** Reads the consumers' load from the meters, which adds no work for the consumers. */
    public static CpuShare ofMachine(Meters meters) {
        Histogram decode = BlockStage.DECODE.in(meters);
        Histogram views = BlockStage.VIEWS.in(meters);
        CpuShare share = new CpuShare(Runtime.getRuntime().availableProcessors(), () -> decode.sum() + views.sum(),
                () -> ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime(), Ticker.SYSTEM);
        meters.gauge("millrace_query_cores", "Cores that queries may use now. Busy Kafka consumers have the others.",
                share::queryCores);
        return share;
    }

    int coreCount() {
        return coreCount;
    }

    double queryCores() {
        if (ticker.nanoTime() - sampledNs >= SAMPLE_NS) {
            sample();
        }
        double claimed = busyThreads * CORES_PER_DECODING_THREAD;
        return claimed < LEAST_CLAIM_CORES ? coreCount : Math.max(coreCount - claimed, (double) coreCount / LEAST_PART);
    }

    private synchronized void sample() {
        long nowNs = ticker.nanoTime();
        long passedNs = nowNs - sampledNs;
        if (passedNs >= SAMPLE_NS) {
            double seconds = busySeconds.getAsDouble();
            double weight = Math.min(1, (double) passedNs / AVERAGED_NS);
            busyThreads = busyThreads * (1 - weight) + (seconds - sampledSeconds) * 1e9 / passedNs * weight;
            sampledSeconds = seconds;
            sampledNs = nowNs;
        }
    }

    /** Charges CPU time, and returns how long to pause until the budget covers it. */
    private synchronized long charge(long cpuNs, double cores) {
        long nowNs = ticker.nanoTime();
        // The budget has also grown while the task ran.
        long owedNs = Math.min(MAX_PAUSE_NS, Math.max(paidUpNs - nowNs, -cpuNs) + (long) (cpuNs / cores));
        paidUpNs = nowNs + owedNs;
        return owedNs;
    }

    Pace newPace() {
        return new Pace();
    }

    /** The threads of one statement. */
    final class Pace {
        /** The CPU time of the statement's own thread. Only that thread uses this field. */
        private long ownCpuNs;

        /** Charges what the calling thread has used since its last call. */
        void betweenTasks(boolean isOwnThread) {
            double cores = queryCores();
            if (cores == coreCount) {
                return;
            }
            Reading last = LAST_READING.get();
            Reading now = new Reading(this, threadCpuNs.getAsLong(), ticker.nanoTime());
            LAST_READING.set(now);
            if (last == null || now.timeNs() - last.timeNs() > AVERAGED_NS || (isOwnThread && !equals(last.pace()))) {
                return;
            }
            long usedNs = now.cpuNs() - last.cpuNs();
            long owedNs = charge(usedNs, cores);
            if (isOwnThread) {
                ownCpuNs += usedNs;
            }
            if (owedNs >= MIN_PAUSE_NS && (!isOwnThread || ownCpuNs > FREE_START.toNanos())) {
                pause(owedNs);
            }
        }

        private void pause(long ns) {
            try {
                ticker.sleep(Duration.ofNanos(ns));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
