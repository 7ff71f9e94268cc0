package io.millrace.storage.object;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Limits all streams that share it to a number of bytes a second. For any thread. */
public final class CopyPace {
    /** Time that was lost by oversleeping may be made up for. */
    private static final long BURST_NS = 20_000_000;
    private static final long MAX_SLEEP_NS = 100_000_000;

    private final Ticker ticker;
    private final LongSupplier bytesPerSecond;
    // Guarded by this.
    private long dueNs;

    /** @param bytesPerSecond 0 for no limit */
    public CopyPace(Ticker ticker, LongSupplier bytesPerSecond) {
        this.ticker = ticker;
        this.bytesPerSecond = bytesPerSecond;
        this.dueNs = ticker.nanoTime();
    }

    /** Waits until the rate allows these bytes. {@code check} is called at least once, and throws to end the wait. */
    public void pass(long bytes, Runnable check) {
        check.run();
        long limit = bytesPerSecond.getAsLong();
        if (limit > 0) {
            long turnNs = reserve((long) (1e9 * (double) bytes / (double) limit));
            for (long leftNs; (leftNs = turnNs - ticker.nanoTime()) > 0; check.run()) {
                sleep(ticker, Duration.ofNanos(Math.min(leftNs, MAX_SLEEP_NS)));
            }
        }
    }

    private synchronized long reserve(long ns) {
        long nowNs = ticker.nanoTime();
        dueNs = nowNs + Math.max(dueNs - nowNs, -BURST_NS) + ns;
        return dueNs;
    }

    public static void sleep(Ticker ticker, Duration pause) {
        if (!Deadline.after(ticker, pause).sleep(pause)) {
            throw new UserException(ErrorCode.QUERY_WAS_CANCELLED, "Copying was interrupted");
        }
    }
}
