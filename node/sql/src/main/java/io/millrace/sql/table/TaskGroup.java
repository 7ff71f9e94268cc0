package io.millrace.sql.table;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The tasks of one statement that wait for a thread, and the pool's threads that help with them. The lock of this object guards all of its
 * task sets and tasks, and is never held while a task runs.
 */
final class TaskGroup {
    /** What a task is taken to need until one of its task set has ended. */
    private static final long FIRST_GUESS_BYTES = 8 << 20;
    /** The wait for a task's memory is bounded, because the task may itself wait for a lock that the waiting thread holds. */
    private static final long RELIEF_WAIT_NS = Duration.ofSeconds(5).toNanos();

    private final WorkerPool pool;
    /** The task sets that have helpers and have not ended. */
    private final Set<TaskSet> taskSets = new LinkedHashSet<>();
    /** The task sets with tasks that have not started, the oldest first. */
    private final Set<TaskSet> openTaskSets = new LinkedHashSet<>();
    /** Threads that were asked for and have not left. */
    private int helperCount;
    /** Pure tasks that helpers run now. */
    private int runningPureCount;

    TaskGroup(WorkerPool pool) {
        this.pool = pool;
    }

    int coreCount() {
        return pool.coreCount();
    }

    synchronized TaskSet newTaskSet(int threadCount, Allowance caller) {
        TaskSet taskSet = new TaskSet(threadCount - 1, caller);
        if (threadCount > 1) {
            taskSets.add(taskSet);
            caller.onShortage(this::dropWorkAhead);
        }
        return taskSet;
    }

    /** Frees the memory of all pure tasks that have run ahead, so that threads do not fail a query that fits without them. */
    private synchronized void dropWorkAhead() {
        openTaskSets.clear();
        awaitUntil(() -> runningPureCount == 0, RELIEF_WAIT_NS);
        taskSets.forEach(TaskSet::putBackPureTasks);
    }

    /** Does one unit of work on a pool thread. False if there is nothing to do. */
    private boolean help() {
        TaskSet taskSet;
        Task<?> task;
        synchronized (this) {
            taskSet = openTaskSets.stream()
                    .filter(each -> each.runningCount < each.usefulHelperCount())
                    .findFirst()
                    .orElse(null);
            if (taskSet == null) {
                helperCount--;
                return false;
            }
            task = taskSet.startNext();
            taskSet.runningCount++;
            runningPureCount += task.isPure() ? 1 : 0;
        }
        task.run(true);
        synchronized (this) {
            taskSet.runningCount--;
            runningPureCount -= task.isPure() ? 1 : 0;
            taskSet.ended(task);
            notifyAll();
        }
        return true;
    }

    /** Has no deadline: it waits only for running tasks, which stop when the statement has to. */
    private void awaitUntil(BooleanSupplier condition) {
        awaitUntil(condition, Long.MAX_VALUE);
    }

    /** An interrupt is kept for later. */
    private synchronized void awaitUntil(BooleanSupplier condition, long mostNs) {
        boolean isInterrupted = false;
        long startNs = System.nanoTime();
        for (long leftNs = mostNs; leftNs > 0
                && !condition.getAsBoolean(); leftNs = mostNs - (System.nanoTime() - startNs)) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, leftNs);
            } catch (InterruptedException _) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** The tasks of one call of {@link Workers}. Only the thread that made that call uses the methods that are not private. */
    final class TaskSet {
        private final int maxHelperCount;
        private final Allowance caller;
        /** The tasks whose results were not taken yet, in order; unstarted ones included. */
        private final Deque<Task<?>> untaken = new ArrayDeque<>();
        private final Deque<Task<?>> unstarted = new ArrayDeque<>();
        /** Tasks that run on helpers. */
        private int runningCount;
        /** The most memory that a recent task has needed. */
        private long taskBytes = FIRST_GUESS_BYTES;
        /** After a failure, later tasks are likely to be wasted. */
        private int failedCount;

        private TaskSet(int maxHelperCount, Allowance caller) {
            this.maxHelperCount = maxHelperCount;
            this.caller = caller;
        }

        <T> Task<T> newTask(Supplier<T> work, ToLongFunction<T> sizeBytes) {
            return new Task<>(work, sizeBytes,
                    work instanceof Workers.PureTask ? caller.forRepeatableTask() : caller.forTask());
        }

        void add(Collection<? extends Task<?>> tasks) {
            synchronized (TaskGroup.this) {
                untaken.addAll(tasks);
                unstarted.addAll(tasks);
            }
        }

        /** The result of the first task that has not been taken. Runs that task, or later ones while a helper has it. */
        <T> T take(Task<T> task) {
            if (!caller.isTask()) {
                pool.betweenTasks();
            }
            for (Task<?> own = nextUntilEnded(task); own != null; own = nextUntilEnded(task)) {
                own.run(own != task);
                synchronized (TaskGroup.this) {
                    ended(own);
                }
            }
            if (task.isWorthRepeating() && maxHelperCount > 0) {
                synchronized (TaskGroup.this) {
                    awaitUntil(() -> runningCount == 0);
                    dropWorkAhead();
                }
                task.run(false);
                synchronized (TaskGroup.this) {
                    failedCount--;
                    ended(task);
                }
            }
            return task.handOver();
        }

        private void putBackPureTasks() {
            unstarted.clear();
            for (Task<?> task : untaken) {
                if (task.isEnded && task.isPure()) {
                    failedCount -= task.failure == null ? 0 : 1;
                    task.reset();
                }
                if (!task.isStarted) {
                    unstarted.add(task);
                }
            }
        }

        /** Null when the awaited task has ended. It is then taken. */
        private @Nullable Task<?> nextUntilEnded(Task<?> awaited) {
            Task<?> next;
            int missingCount;
            synchronized (TaskGroup.this) {
                awaitUntil(() -> awaited.isEnded || unstarted.peekFirst() == awaited
                        || (!unstarted.isEmpty() && failedCount == 0));
                next = awaited.isEnded ? null : startNext();
                if (next == null) {
                    untaken.removeFirst();
                }
                missingCount = Math.min(Math.min(unstarted.size(), usefulHelperCount() - runningCount),
                        maxHelperCount - helperCount);
                helperCount += Math.max(0, missingCount);
                if (!unstarted.isEmpty()) {
                    openTaskSets.add(this);
                }
            }
            for (int i = 0; i < missingCount; i++) {
                pool.offer(TaskGroup.this::help);
            }
            return next;
        }

        /** Together the helpers use at most half of the free memory. */
        private int usefulHelperCount() {
            return failedCount > 0 ? 0 : (int) Math.min(maxHelperCount, caller.freeBytes() / 2 / taskBytes);
        }

        private Task<?> startNext() {
            Task<?> task = unstarted.removeFirst();
            task.isStarted = true;
            if (unstarted.isEmpty()) {
                openTaskSets.remove(this);
            }
            return task;
        }

        private void ended(Task<?> task) {
            task.isEnded = true;
            taskBytes = Math.max(task.allowance.ownPeakBytes() + 1, taskBytes - taskBytes / 8);
            if (task.failure != null) {
                failedCount++;
            }
        }

        /** Ends the task set, and the tasks that have not been taken. Idempotent. */
        void abandon() {
            synchronized (TaskGroup.this) {
                unstarted.clear();
                taskSets.remove(this);
                openTaskSets.remove(this);
                untaken.forEach(task -> task.allowance.cancel());
                awaitUntil(() -> runningCount == 0);
                untaken.forEach(task -> task.allowance.close());
                untaken.clear();
            }
        }
    }

    /** Owned by the thread that starts it until it has ended, and then by the task set's thread. */
    static final class Task<T> {
        private final Supplier<T> work;
        private final ToLongFunction<T> sizeBytes;
        private final Allowance allowance;
        private boolean isStarted;
        private boolean isEnded;
        private @Nullable T result;
        private long resultBytes;
        private @Nullable Throwable failure;

        private Task(Supplier<T> work, ToLongFunction<T> sizeBytes, Allowance allowance) {
            this.work = work;
            this.sizeBytes = sizeBytes;
            this.allowance = allowance;
        }

        long inputBytes() {
            return work instanceof Workers.PureTask<T> pure ? pure.inputBytes() : 0;
        }

        long resultBytes() {
            return resultBytes;
        }

        /** @param isAhead its input and result are in memory beside those of the awaited task, and so are counted */
        private void run(boolean isAhead) {
            failure = null;
            try {
                allowance.checkRunning();
                allowance.hold(isAhead ? inputBytes() : 0);
                T made = allowance.during(work::get);
                resultBytes = sizeBytes.applyAsLong(made);
                allowance.keepOnly(isAhead ? resultBytes : 0);
                result = made;
            } catch (RuntimeException | Error e) {
                allowance.close();
                failure = e;
            }
        }

        private boolean isPure() {
            return work instanceof Workers.PureTask;
        }

        private void reset() {
            isStarted = false;
            isEnded = false;
            result = null;
            allowance.close();
        }

        private boolean isWorthRepeating() {
            return isPure() && failure instanceof UserException e
                    && e.code() == ErrorCode.MEMORY_LIMIT_EXCEEDED;
        }

        private T handOver() {
            allowance.close();
            return switch (failure) {
                case null -> Objects.requireNonNull(result);
                case RuntimeException e -> throw e;
                default -> throw (Error) failure;
            };
        }
    }
}
