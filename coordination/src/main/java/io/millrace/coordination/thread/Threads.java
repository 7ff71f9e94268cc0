package io.millrace.coordination.thread;

import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Where threads and signals come from. For any thread. */
public interface Threads {
    /** The machine's own: daemon threads and its clock. */
    @SuppressWarnings("ClassInitializationDeadlock") // nothing else names PlatformThreads, so it is never initialized first
    Threads PLATFORM = new PlatformThreads();

    /** Starts a thread with a name; it does not keep the process alive. */
    Task start(String name, Runnable body);

    /** A signal that waits by the same clock as these threads. */
    Signal newSignal();

    /** With a thread for each core. The caller closes it. */
    default ThreadPool newPool(String name) {
        return new ThreadPool(name, Runtime.getRuntime().availableProcessors());
    }

    /** For the calling thread only. */
    default RandomGenerator random() {
        return ThreadLocalRandom.current();
    }

    /** A random UUID. Use it for an id whose order can decide what happens next, so that a simulated run repeats. */
    default UUID newUuid() {
        return UUID.randomUUID();
    }

    /** Starts a virtual thread, which costs little while it waits. It is not preempted, so long work belongs in {@link #callHeavy}. */
    default Task startLight(String name, Runnable body) {
        return start(name, body);
    }

    /** Does work that computes or blocks for long, for a virtual thread. Interrupts and exceptions pass as in a plain call. */
    default <T> T callHeavy(String name, Supplier<T> work) {
        return work.get();
    }

    default void runHeavy(String name, Runnable work) {
        var _ = callHeavy(name, () -> {
            work.run();
            return true;
        });
    }
}
