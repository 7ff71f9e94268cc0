package io.millrace.coordination.time;

import java.time.Duration;

/**
 * Monotonic time and the waiting for it. Deadlines and back-offs use this, never the wall clock. Implementations are
 * safe for use by many threads.
 */
public interface Ticker {
    /** The machine's own. */
    Ticker SYSTEM = new Ticker() {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public void sleep(Duration pause) throws InterruptedException {
            Thread.sleep(pause);
        }
    };

    /** Nanoseconds since some fixed, arbitrary moment; only differences mean something. */
    long nanoTime();

    /** Blocks the calling thread for about {@code pause}. */
    void sleep(Duration pause) throws InterruptedException;
}
