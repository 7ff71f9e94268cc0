package io.millrace.ingest.connection;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;

/** Kafka's time for network code that we run ourselves. It starts at the time of day, but does not follow when that is set. */
public final class SteadyTime implements Time {
    private final long startMs = Time.SYSTEM.milliseconds();
    private final long startNs = nanoseconds();

    @Override
    public long milliseconds() {
        return startMs + TimeUnit.NANOSECONDS.toMillis(nanoseconds() - startNs);
    }

    @Override
    public long nanoseconds() {
        return Time.SYSTEM.nanoseconds();
    }

    @Override
    public void sleep(long ms) {
        Time.SYSTEM.sleep(ms);
    }

    @Override
    public void waitObject(Object monitor, Supplier<Boolean> condition, long deadlineMs) throws InterruptedException {
        Time.SYSTEM.waitObject(monitor, condition, Time.SYSTEM.milliseconds() + deadlineMs - milliseconds());
    }
}
