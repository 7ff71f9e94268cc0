package io.millrace.storage.mergescheduler;

import io.millrace.coordination.thread.Task;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The threads {@code merge-<i>}. All that wait are woken by each change of the queue, so only two stay. Others start while all are busy, up
 * to the limit, and end when they are not needed. For any thread.
 */
final class MergeThreads {
    private static final int STAYING = 2;

    private final MergeContext context;
    private final Consumer<MergeQueue.Visit> work;
    // Guarded by this.
    private final Map<Integer, Task> running = new TreeMap<>();
    private int idleCount;

    MergeThreads(MergeContext context, Consumer<MergeQueue.Visit> work) {
        this.context = context;
        this.work = work;
    }

    synchronized void start() {
        while (running.size() < Math.min(STAYING, context.limits().threadCount())) {
            startOne();
        }
    }

    private void startOne() {
        int number = IntStream.iterate(0, i -> i + 1).filter(i -> !running.containsKey(i)).findFirst().orElseThrow();
        idleCount++;
        running.put(number,
                context.replicas()
                        .threads()
                        .start("merge-" + number, () -> serve(context, context.mergeQueue(), visit -> {
                            begin();
                            work.accept(visit);
                            return goesOn(number);
                        })));
    }

    private synchronized void begin() {
        if (--idleCount == 0 && running.size() < context.limits().threadCount()) {
            startOne();
        }
    }

    private synchronized boolean goesOn(int number) {
        if (number >= STAYING && idleCount > 0) {
            running.remove(number);
            return false;
        }
        idleCount++;
        return true;
    }

    /** Makes visits until the queue is closed, or one says that the thread is to end. */
    static void serve(MergeContext context, MergeQueue queue, Predicate<MergeQueue.Visit> visit) {
        try {
            MergeQueue.Visit next = queue.take();
            while (next != null && visit.test(next)) {
                next = queue.take();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            context.replicas().faults().fault("merging parts", e);
        }
    }

    synchronized List<Task> all() {
        return List.copyOf(running.values());
    }
}
