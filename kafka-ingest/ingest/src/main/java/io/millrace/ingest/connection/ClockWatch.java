package io.millrace.ingest.connection;

import io.millrace.coordination.time.Ticker;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;

/**
 * Notices when the time of day is set back. Kafka's clients keep their deadlines by it, and then wait until the old time has come again, which
 * can take hours. So whoever keeps such a client replaces it then. Owned by one thread at a time.
 */
public final class ClockWatch {
    /** A clock that is set back by less delays a client by no more than a heartbeat. */
    private static final Duration HARMLESS_STEP = Duration.ofSeconds(3);

    private final InstantSource clock;
    private final Ticker ticker;
    /** How far the time of day was ahead of the ticker at the last look. */
    private long leadMs;

    public ClockWatch(InstantSource clock, Ticker ticker) {
        this.clock = clock;
        this.ticker = ticker;
        this.leadMs = readLeadMs();
    }

    public static ClockWatch ofSystem() {
        return new ClockWatch(InstantSource.system(), Ticker.SYSTEM);
    }

    /** Returns whether the clock was set back since the last call, or since this object was made. */
    public boolean wasSetBack() {
        long beforeMs = leadMs;
        leadMs = readLeadMs();
        return beforeMs - leadMs > HARMLESS_STEP.toMillis();
    }

    private long readLeadMs() {
        return clock.millis() - TimeUnit.NANOSECONDS.toMillis(ticker.nanoTime());
    }
}
