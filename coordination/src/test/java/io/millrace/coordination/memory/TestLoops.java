package io.millrace.coordination.memory;

import io.millrace.coordination.loop.Loops;
import io.millrace.coordination.thread.Threads;
import java.time.InstantSource;

/** Loops for a test that has no node to stop. */
public final class TestLoops {
    private TestLoops() {}

    /** A fault ends the loop's thread with an exception. */
    public static Loops on(Threads threads) {
        return new Loops(threads, InstantSource.system(), (where, failure) -> {
            throw new IllegalStateException(where, failure);
        });
    }
}
