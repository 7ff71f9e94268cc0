package io.millrace.coordination.thread;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Threads that share the pieces of one task, for many callers at once. A caller whose task finds no free thread does the pieces itself, so
 * one task never waits for another. Threads start with the first task and end when idle. For any thread.
 */
public final class ThreadPool implements AutoCloseable {
    /** Callers do all their work themselves. */
    public static final ThreadPool NONE = new ThreadPool("", 0);

    /** How long a caller leaves its task to the pool before it begins itself. */
    private static final long PICK_UP_MS = 5;
    private static final long IDLE_SECONDS = 30;

    private final int threadCount;
    private final ThreadPoolExecutor executor;

    /** @param name threads are named {@code <name>-<i>} */
    public ThreadPool(String name, int threadCount) {
        this.threadCount = threadCount;
        // A caller queues at most one entry for each thread, and takes back those that are left.
        this.executor = new ThreadPoolExecutor(threadCount, Math.max(1, threadCount), IDLE_SECONDS, TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(), Thread.ofPlatform().daemon().name(name + "-", 0).factory(),
                new ThreadPoolExecutor.DiscardPolicy());
        executor.allowCoreThreadTimeOut(true);
    }

    public int threadCount() {
        return threadCount;
    }

    /**
     * The results of the pieces 0 to {@code count - 1}, in that order. If pieces throw, it throws what the first of them did. In either
     * case no piece is running afterwards, so an interrupt does not end the wait; it stays set. Scoped values are not passed on.
     */
    public <T> List<T> map(int count, IntFunction<T> piece) {
        if (threadCount == 0 || count < 2) {
            return IntStream.range(0, count).mapToObj(piece).toList();
        }
        Task<T> task = new Task<>(count, piece);
        for (int i = 0; i < Math.min(count, threadCount); i++) {
            executor.execute(task);
        }
        task.await();
        executor.getQueue().removeIf(entry -> entry == task);
        return task.results();
    }

    /** As {@link #map}, for work without results. */
    public <T> void forEach(List<T> items, Consumer<T> work) {
        var _ = map(items.size(), i -> {
            work.accept(items.get(i));
            return true;
        });
    }

    /** Running tasks are finished. Later ones are done by their callers. */
    @Override
    public void close() {
        executor.shutdown();
    }

    private static final class Task<T> implements Runnable {
        private final IntFunction<T> piece;
        private final List<CompletableFuture<T>> results;
        private final AtomicInteger next = new AtomicInteger();
        private final CountDownLatch pickedUp = new CountDownLatch(1);

        Task(int count, IntFunction<T> piece) {
            this.piece = piece;
            this.results = Stream.generate(CompletableFuture<T>::new).limit(count).toList();
        }

        @Override
        public void run() {
            pickedUp.countDown();
            for (int number = next.getAndIncrement(); number < results.size(); number = next.getAndIncrement()) {
                run(number);
            }
        }

        private void run(int number) {
            try {
                results.get(number).complete(piece.apply(number));
            } catch (RuntimeException | Error e) {
                results.get(number).completeExceptionally(e);
            }
        }

        void await() {
            try {
                var _ = pickedUp.await(PICK_UP_MS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            while (pickedUp.getCount() > 0 && next.get() < results.size()) {
                int number = next.getAndIncrement();
                if (number < results.size()) {
                    run(number);
                }
            }
            CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new)).exceptionally(_ -> null).join();
        }

        List<T> results() {
            for (CompletableFuture<T> result : results) {
                if (result.isCompletedExceptionally() && result.exceptionNow() instanceof Error error) {
                    throw error;
                } else if (result.isCompletedExceptionally()) {
                    throw (RuntimeException) result.exceptionNow();
                }
            }
            return results.stream().map(CompletableFuture::resultNow).toList();
        }
    }
}
