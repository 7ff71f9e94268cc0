package io.millrace.ingest.fetch;

import java.util.concurrent.atomic.AtomicInteger;

/** One reader's subscription to any change of its logs. It fires once. For any thread. */
public final class LogSubscription {
    private final Runnable onChange;
    private final AtomicInteger unwatched;
    private volatile boolean isOver;

    /** {@code onChange} is called when it is set and when it fires, and must not block. */
    LogSubscription(int logCount, Runnable onChange) {
        this.unwatched = new AtomicInteger(logCount);
        this.onChange = onChange;
    }

    /** Whether all logs are being watched, so that the reader may stop asking. */
    public boolean isSet() {
        return unwatched.get() == 0 && !isOver;
    }

    public boolean isOver() {
        return isOver;
    }

    public void cancel() {
        isOver = true;
    }

    void watched() {
        if (unwatched.decrementAndGet() == 0) {
            onChange.run();
        }
    }

    void goOff() {
        if (!isOver) {
            isOver = true;
            onChange.run();
        }
    }
}
