package io.millrace.storage.replica;

import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** Threads that do not run by themselves: a test lets one run on its own thread, for so many waits. Used by one thread. */
final class StandingThreads implements Threads {
    private final Map<String, Runnable> bodies = new HashMap<>();
    private int waits;
    private Consumer<String> whenJoined = _ -> {};

    @Override
    public Task start(String name, Runnable body) {
        bodies.put(name, body);
        return new Task() {
            @Override
            public void interrupt() {}

            @Override
            public boolean join(Duration timeout) {
                whenJoined.accept(name);
                return true;
            }

            @Override
            public boolean isAlive() {
                return true;
            }
        };
    }

    /** Sets what happens, with the thread's name, while somebody waits for a thread to end. */
    void whenJoined(Consumer<String> action) {
        whenJoined = action;
    }

    /** Runs a thread from its beginning, until it would wait once more than {@code times}, or ends. */
    void run(String name, int times) {
        waits = times;
        Objects.requireNonNull(bodies.get(name), name).run();
        waits = 0;
        var _ = Thread.interrupted(); // as the body leaves it
    }

    @Override
    public Signal newSignal() {
        return new Signal() {
            private long rings;

            @Override
            public long count() {
                return rings;
            }

            @Override
            public void raise() {
                rings++;
            }

            @Override
            public boolean awaitBeyond(long seen, Duration timeout) throws InterruptedException {
                if (rings > seen) {
                    return true;
                }
                if (waits-- > 0) {
                    return false;
                }
                throw new InterruptedException("nobody would ring");
            }
        };
    }
}
