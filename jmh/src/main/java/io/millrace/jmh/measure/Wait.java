package io.millrace.jmh.measure;

import io.millrace.deploy.cli.CommandException;
import java.io.IOException;
import java.time.Duration;

/** Waits for a condition by polling. */
public final class Wait {
    @FunctionalInterface
    public interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    private Wait() {}

    /** @throws CommandException that names {@code what}, if the time runs out */
    public static void until(String what, Duration timeout, Duration pause, Condition condition)
            throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() > deadlineNs) {
                throw new CommandException("gave up after " + timeout.toSeconds() + " s of waiting for " + what);
            }
            Thread.sleep(pause);
        }
    }
}
