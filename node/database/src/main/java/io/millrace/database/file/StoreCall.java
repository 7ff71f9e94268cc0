package io.millrace.database.file;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * A call of an object store on a virtual thread, so that a statement can do other work meanwhile, and can stop while the store does not
 * respond. Owned by the thread that starts it.
 */
final class StoreCall<T> {
    private static final long CHECK_EVERY_MS = 20;

    private final FutureTask<T> result;
    private final Thread thread;

    StoreCall(Supplier<T> call) {
        this.result = new FutureTask<>(call::get);
        this.thread = Thread.ofVirtual().name("s3-call").start(result);
    }

    /** Makes the call and waits for it. It has ended when this returns or throws. */
    static <T> T run(Supplier<T> call, Runnable checkRunning, Duration grace) {
        StoreCall<T> started = new StoreCall<>(call);
        try {
            return started.await(checkRunning);
        } finally {
            started.stop(grace);
        }
    }

    /** Throws what the call or the check throws. The store's own timeouts are the deadline. */
    T await(Runnable checkRunning) {
        while (true) {
            checkRunning.run();
            try {
                return result.get(CHECK_EVERY_MS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException _) {
                // check again whether the statement was cancelled
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new UserException(ErrorCode.ABORTED, "Interrupted while waiting for S3", e);
            } catch (ExecutionException e) {
                if (e.getCause() instanceof RuntimeException failure) {
                    throw failure;
                }
                throw (Error) Objects.requireNonNull(e.getCause());
            }
        }
    }

    /** Does not wait. An interrupt closes the socket of a virtual thread. */
    void abandon() {
        thread.interrupt();
    }

    private void stop(Duration grace) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            if (!result.isDone() && !thread.join(grace)) {
                abandon();
                thread.join(Duration.ofSeconds(5));
            }
        } catch (InterruptedException _) {
            wasInterrupted = true;
            abandon();
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
