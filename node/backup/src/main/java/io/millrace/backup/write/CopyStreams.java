package io.millrace.backup.write;

import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Works through a list on the threads {@code backup-<i>}. The first failure stops them all. */
final class CopyStreams {
    private static final Duration JOIN_STEP = Duration.ofMillis(100);

    private final Threads threads;
    private final Runnable checkCancelled;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    CopyStreams(Threads threads, Runnable checkCancelled) {
        this.threads = threads;
        this.checkCancelled = checkCancelled;
    }

    /** The work calls this often. */
    void check() {
        if (failure.get() != null) {
            throw new UserException(ErrorCode.ABORTED, "Another stream of the backup has failed");
        }
        checkCancelled.run();
    }

    /** Returns when all threads have ended. {@code work} gets an item and the buffer of its thread. */
    <T> void run(List<T> items, int streamCount, BiConsumer<T, byte[]> work) {
        Queue<T> waiting = new ConcurrentLinkedQueue<>(items);
        Allowance statement = Allowance.currentOr(Allowance.unlimited());
        List<Task> tasks = IntStream.range(0, Math.min(streamCount, items.size()))
                .mapToObj(i -> threads.start("backup-" + i, () -> {
                    // The store asks it whether a request is still worth repeating.
                    try (Allowance own = statement.forTask()) {
                        own.during(() -> workThrough(waiting, work));
                    } catch (RuntimeException | Error e) {
                        failure.compareAndSet(null, e);
                    }
                }))
                .toList();
        join(tasks);
        switch (failure.get()) {
            case RuntimeException e -> throw e;
            case Error e -> throw e;
            case null, default -> {}
        }
    }

    private <T> boolean workThrough(Queue<T> waiting, BiConsumer<T, byte[]> work) {
        byte[] buffer = new byte[CopySource.BUFFER_BYTES];
        for (T item; (item = waiting.poll()) != null;) {
            check();
            work.accept(item, buffer);
        }
        return true;
    }

    /** The threads are not interrupted, because that would close a file of the store that they read. */
    private void join(List<Task> tasks) {
        boolean isInterrupted = false;
        for (Task task : tasks) {
            while (task.isAlive()) {
                try {
                    var _ = task.join(JOIN_STEP);
                } catch (InterruptedException e) {
                    isInterrupted = true;
                    failure.compareAndSet(null,
                            new UserException(ErrorCode.QUERY_WAS_CANCELLED, "The work on the backup was interrupted"));
                }
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
