package io.millrace.clustertests.process;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Waits for conditions, with deadlines. */
public final class Await {
    private static final int POLL_MS = 100;

    /** A question that may fail while the answer is not there yet. */
    public interface Condition {
        boolean holds() throws Exception;
    }

    /** Says what is wrong, if anything is. It may fail while there is no answer yet. */
    public interface Judge {
        Optional<String> wrong() throws Exception;
    }

    private Await() {}

    /** Rows may be late. Those that are lost or doubled stay so, and the deadline passes. */
    public static void nothingWrong(String what, Duration timeout, Judge judge) throws InterruptedException {
        AtomicReference<Optional<String>> wrong = new AtomicReference<>(Optional.empty());
        untilRight(what, timeout, () -> {
            wrong.set(judge.wrong());
            return wrong.get().isEmpty();
        }, () -> wrong.get().orElse("it does not answer"));
    }

    /** As {@link #until}, for a condition that lost or doubled rows never meet. So its failure is no {@link MissedDeadline}. */
    public static void untilRight(String what, Duration timeout, Condition condition, Supplier<String> state)
            throws InterruptedException {
        try {
            until(what, timeout, condition, state);
        } catch (MissedDeadline stillWrong) {
            throw new AssertionError(stillWrong.getMessage(), stillWrong);
        }
    }

    public static void untilRight(String what, Duration timeout, Condition condition) throws InterruptedException {
        untilRight(what, timeout, condition, () -> "");
    }

    /**
     * Waits until {@code condition} holds; an exception counts as "not yet".
     *
     * @param state
     *            what to say of the last state if the deadline passes
     * @throws MissedDeadline
     *             at the deadline, with the last exception as its cause if there was one
     */
    public static void until(String what, Duration timeout, Condition condition, Supplier<String> state)
            throws InterruptedException {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        Exception last;
        do {
            last = null;
            try {
                if (condition.holds()) {
                    return;
                }
            } catch (InterruptedException stop) {
                throw stop;
            } catch (Exception notYet) {
                last = notYet;
            }
            Thread.sleep(POLL_MS);
        } while (System.nanoTime() < deadlineNs);
        throw new MissedDeadline("not within " + timeout.toSeconds() + " s: " + what + "; " + state.get(), last);
    }

    public static void until(String what, Duration timeout, Condition condition) throws InterruptedException {
        until(what, timeout, condition, () -> "");
    }
}
