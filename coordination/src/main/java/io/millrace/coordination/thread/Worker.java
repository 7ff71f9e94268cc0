package io.millrace.coordination.thread;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * One thread that runs what it is given, in order; it starts with a task and ends when it has had none for a while. For any thread.
 * A task that throws ends the worker's thread as it would any other; the next task starts a new one.
 */
public final class Worker implements Executor, AutoCloseable {
    private static final Duration IDLE = Duration.ofSeconds(2);

    private final Threads threads;
    private final String name;
    private final Signal work;
    // Guarded by this.
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private @Nullable Task thread;
    private boolean isClosed;

    public Worker(Threads threads, String name) {
        this.threads = threads;
        this.name = name;
        this.work = threads.newSignal();
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            if (isClosed) {
                throw new RejectedExecutionException(name + " is closed");
            }
            tasks.add(task);
            if (thread == null || !thread.isAlive()) {
                thread = threads.start(name, this::run);
            }
        }
        work.raise();
    }

    private void run() {
        while (true) {
            long seen = work.count();
            Runnable task;
            synchronized (this) {
                if (isClosed) {
                    return;
                }
                task = tasks.poll();
            }
            if (task != null) {
                task.run();
                continue;
            }
            try {
                if (!work.awaitBeyond(seen, IDLE) && retire()) {
                    return;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private synchronized boolean retire() {
        if (tasks.isEmpty()) {
            thread = null;
        }
        return thread == null;
    }

    /** Interrupts the task that is running; those behind it are dropped. Does not wait. */
    @Override
    public void close() {
        Task running;
        synchronized (this) {
            isClosed = true;
            tasks.clear();
            running = thread;
        }
        work.raise();
        if (running != null) {
            running.interrupt();
        }
    }
}
