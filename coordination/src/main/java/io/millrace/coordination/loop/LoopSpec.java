package io.millrace.coordination.loop;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Declares a loop.
 *
 * @param name       of its thread
 * @param purpose    what it does, such as "applying TTL"
 * @param interval   the pause after a step, unless the step sets another
 * @param firstPause before the first step
 * @param isLight    it runs on a virtual thread, see {@link Threads#startLight}
 * @param isOver     asked before each step; the loop ends when it is true
 */
public record LoopSpec(String name, String purpose, OnFailure onFailure, Duration interval, Duration firstPause,
        boolean isLight, BooleanSupplier isOver) {
    /** A loop that pauses first. */
    public static LoopSpec of(String name, String purpose, OnFailure onFailure, Duration interval) {
        return new LoopSpec(name, purpose, onFailure, interval, interval, false, () -> false);
    }

    public LoopSpec startingAtOnce() {
        return new LoopSpec(name, purpose, onFailure, interval, Duration.ZERO, isLight, isOver);
    }

    public LoopSpec light() {
        return new LoopSpec(name, purpose, onFailure, interval, firstPause, true, isOver);
    }

    public LoopSpec endingWhen(BooleanSupplier condition) {
        return new LoopSpec(name, purpose, onFailure, interval, firstPause, isLight, condition);
    }
}
