package io.millrace.pipelines.verify;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Ticker;
import io.millrace.pipelines.source.SourceAddress;
import io.millrace.pipelines.source.SourceConnection;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * This node's one connection to a source, which the verifications of its tables take in turns. A turn also covers the work on the rows that it has read,
 * so only two ranges of each source are in memory. Thread-safe; the holder of the turn owns the fields.
 */
final class SharedSource {

    private static final Duration IDLE_TIME = Duration.ofSeconds(10);
    /** After a failed login the others fail at once for this long, so that a wrong password is not tried for each table. */
    private static final Duration AFTER_REFUSAL = Duration.ofSeconds(3);

    private final SourceAddress address;
    private final Ticker ticker;
    private final Semaphore turn = new Semaphore(1, true);
    /** When the reads that have a limit of rate may go on, on the ticker. */
    private final AtomicLong pacedUntilNs;
    private @Nullable SourceConnection connection;
    private @Nullable UserException refusal;
    private long lastUseNs;

    SharedSource(SourceAddress address, Ticker ticker) {
        this.address = address;
        this.ticker = ticker;
        this.pacedUntilNs = new AtomicLong(ticker.nanoTime());
    }

    <T> T use(Function<SourceConnection, T> work) {
        try {
            turn.acquire(); // each statement of the holder has a timeout
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RetriableException("the verification was stopped", e);
        }
        try {
            SourceConnection open = connected();
            try {
                return work.apply(open);
            } catch (RuntimeException e) {
                disconnect();
                throw e;
            } finally {
                lastUseNs = ticker.nanoTime();
            }
        } finally {
            turn.release();
        }
    }

    private SourceConnection connected() {
        if (connection == null) {
            if (refusal != null && ticker.nanoTime() - lastUseNs < AFTER_REFUSAL.toNanos()) {
                throw refusal;
            }
            try {
                refusal = null;
                connection = address.connect();
            } catch (UserException e) {
                refusal = e;
                lastUseNs = ticker.nanoTime();
                throw e;
            }
        }
        return connection;
    }

    /** Returns how long to pause after reading some rows, so that all tables together keep to a rate. 0 stands for no limit. */
    Duration pauseAfter(long rowCount, long rowsPerSecond) {
        if (rowsPerSecond == 0) {
            return Duration.ZERO;
        }
        long nowNs = ticker.nanoTime();
        long costNs = Duration.ofSeconds(rowCount).toNanos() / rowsPerSecond;
        return Duration.ofNanos(
                pacedUntilNs.updateAndGet(untilNs -> (untilNs - nowNs > 0 ? untilNs : nowNs) + costNs) - nowNs);
    }

    /** Closes the connection unless somebody has it. With {@code isOnlyIdle}, it must not have been used for a while. */
    void release(boolean isOnlyIdle) {
        if (turn.tryAcquire()) {
            try {
                if (!isOnlyIdle || ticker.nanoTime() - lastUseNs > IDLE_TIME.toNanos()) {
                    disconnect();
                }
            } finally {
                turn.release();
            }
        }
    }

    private void disconnect() {
        try (SourceConnection _ = connection) {
            connection = null;
        }
    }
}
