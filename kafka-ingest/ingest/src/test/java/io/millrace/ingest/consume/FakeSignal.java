package io.millrace.ingest.consume;

import io.millrace.coordination.thread.Signal;
import java.time.Duration;

/** Nobody rings while its only thread waits: waiting takes its time, by the test's clock. */
record FakeSignal(FakeTicker ticker) implements Signal {
    @Override
    public long count() {
        return 0;
    }

    @Override
    public void raise() {}

    @Override
    public boolean awaitBeyond(long rings, Duration timeout) {
        ticker.advance(timeout);
        return false;
    }
}
