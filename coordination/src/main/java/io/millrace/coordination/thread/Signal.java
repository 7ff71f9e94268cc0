package io.millrace.coordination.thread;

import java.time.Duration;

/** An event count, see the package; for any thread. */
public interface Signal {
    /** How often it was raised. Read it before checking the condition that is waited for. */
    long count();

    /** Wakes all waiting threads. Never blocks. */
    void raise();

    /**
     * Waits until it was raised more than {@code count} times.
     *
     * @return false when the time was over first
     */
    boolean awaitBeyond(long count, Duration timeout) throws InterruptedException;
}
