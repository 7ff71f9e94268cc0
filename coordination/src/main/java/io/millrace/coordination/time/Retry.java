package io.millrace.coordination.time;

import io.millrace.coordination.failure.UnknownOutcomeException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The pauses between the tries of one piece of work. {@link #call} and {@link #await} are whole loops. A loop with decisions of its own
 * calls {@link #pause}; one that must not block asks for {@link #nextPause}. Time and randomness come from the caller, so a simulation
 * can repeat a run. Not thread-safe.
 */
public final class Retry {
    /** Makes the exception for work that was not done in time. */
    @FunctionalInterface
    public interface GiveUp {
        /** @param mayBeDone whether any try ended with an {@link UnknownOutcomeException} */
        RuntimeException after(RuntimeException lastFailure, boolean mayBeDone);
    }

    private final long firstMs;
    private final long longestMs;
    private final @Nullable RandomGenerator jitter;
    private long failures;

    private Retry(Duration first, Duration longest, @Nullable RandomGenerator jitter) {
        this.firstMs = Math.max(1, first.toMillis());
        this.longestMs = Math.max(firstMs, longest.toMillis());
        this.jitter = jitter;
    }

    public static Retry every(Duration pause) {
        return new Retry(pause, pause, null);
    }

    public static Retry doubling(Duration first, Duration longest) {
        return new Retry(first, longest, null);
    }

    /** Doubling pauses, each shortened by up to half, so that callers that failed together do not retry together. */
    public static Retry withJitter(Duration first, Duration longest, RandomGenerator random) {
        return new Retry(first, longest, random);
    }

    /**
     * Tries until it works, the deadline comes or the thread is interrupted; at least once.
     *
     * @param retried the failures that are worth another try; others are thrown at once
     */
    public <T> T call(Deadline deadline, List<Class<? extends RuntimeException>> retried, Supplier<T> attempt,
            GiveUp giveUp) {
        boolean mayBeDone = false;
        while (true) {
            try {
                return attempt.get();
            } catch (RuntimeException e) {
                if (retried.stream().noneMatch(kind -> kind.isInstance(e))) {
                    throw e;
                }
                mayBeDone |= e instanceof UnknownOutcomeException;
                if (!pause(deadline)) {
                    throw giveUp.after(e, mayBeDone);
                }
            }
        }
    }

    /**
     * Polls until the condition holds. Returns false if the deadline comes first, or the thread is interrupted.
     *
     * @param beforePause may end the wait by throwing
     */
    public boolean await(Deadline deadline, BooleanSupplier condition, Runnable beforePause) {
        while (!condition.getAsBoolean()) {
            beforePause.run();
            if (!pause(deadline)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Sleeps before the next try, at most until the deadline.
     *
     * @return false if the deadline had passed, or the thread was interrupted; its interrupt flag then stays set
     */
    public boolean pause(Deadline deadline) {
        return !deadline.isPassed() && deadline.sleep(nextPause());
    }

    /** As {@link #pause}, for callers that pass an interrupt on as an exception. */
    public boolean pauseInterruptibly(Deadline deadline) throws InterruptedException {
        boolean hasPaused = pause(deadline);
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return hasPaused;
    }

    /** Counts one more failure and returns how long to wait after it. */
    public Duration nextPause() {
        return pauseAfter(failures++);
    }

    /** For callers that count by themselves: the pause after a failure that follows {@code earlierFailures} others. */
    public Duration pauseAfter(long earlierFailures) {
        boolean overflows = earlierFailures >= Long.numberOfLeadingZeros(firstMs);
        long ms = overflows ? longestMs : Math.min(longestMs, firstMs << earlierFailures);
        return Duration.ofMillis(jitter == null ? ms : ms - jitter.nextLong(ms / 2 + 1));
    }

    /** Starts again with the first pause, after a success. */
    public void reset() {
        failures = 0;
    }
}
