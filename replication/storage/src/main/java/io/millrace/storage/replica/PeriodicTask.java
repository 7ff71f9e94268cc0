package io.millrace.storage.replica;

import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Task;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A thread that waits, does one round of work, and repeats until it is closed. What a round throws is a fault of the node. */
public final class PeriodicTask implements AutoCloseable {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final Signal stop;
    private final Task thread;
    private volatile boolean isStopping;

    /**
     * @param activity what the thread does, for the report of a fault
     * @param round    gets a way to ask whether it should end early
     */
    public PeriodicTask(ReplicaContext context, String threadName, String activity, Duration interval,
            Consumer<BooleanSupplier> round) {
        this.stop = context.threads().newSignal();
        this.thread = context.threads().start(threadName, () -> {
            try {
                repeat(interval, round);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException | Error e) {
                context.faults().fault(activity, e);
            }
        });
    }

    private void repeat(Duration interval, Consumer<BooleanSupplier> round) throws InterruptedException {
        while (true) {
            stop.awaitBeyond(0, interval);
            if (isStopping) {
                return;
            }
            round.accept(() -> isStopping);
        }
    }

    @Override
    public void close() {
        stop(STOP_TIMEOUT);
    }

    /** Waits at most this long for the round to end. */
    public void stop(Duration timeout) {
        isStopping = true;
        stop.raise();
        try {
            thread.join(timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
