package io.millrace.sql.table;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.SequencedCollection;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The tasks of one statement that wait for a thread, and the pool's threads that help with them. The lock of this object guards all of its
 * jobs and tasks, and is never held while a task runs.
 */
final class Crew {
    /** What a task is taken to need until one of its job has ended. */
    private static final long FIRST_GUESS_BYTES = 1 << 20;

    private final WorkerPool pool;
    /** Those with tasks that have not started, the oldest first. */
    private final Set<Job> openJobs = new LinkedHashSet<>();
    /** Threads that were asked for and have not left. */
    private int helperCount;

    Crew(WorkerPool pool) {
        this.pool = pool;
    }

    int coreCount() {
        return pool.coreCount();
    }

    Job newJob(int threadCount, Allowance caller) {
        return new Job(threadCount - 1, caller);
    }

    /** One turn of a pool's thread. False if there is nothing to do. */
    private boolean help() {
        Job job;
        Task<?> task;
        synchronized (this) {
            job = openJobs.stream()
                    .filter(each -> each.runningCount < each.usefulHelperCount())
                    .findFirst()
                    .orElse(null);
            if (job == null) {
                helperCount--;
                return false;
            }
            task = job.startNext();
            job.runningCount++;
        }
        task.run(true);
        synchronized (this) {
            job.runningCount--;
            job.ended(task);
            notifyAll();
        }
        return true;
    }

    /** Has no deadline: it waits only for running tasks, which stop when the statement has to. An interrupt is kept for later. */
    private synchronized void awaitUntil(BooleanSupplier condition) {
        boolean isInterrupted = false;
        while (!condition.getAsBoolean()) {
            try {
                wait();
            } catch (InterruptedException _) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** The tasks of one call of {@link Workers}. Only the thread that made that call uses the methods that are not private. */
    final class Job {
        private final int maxHelperCount;
        private final Allowance caller;
        private final Deque<Task<?>> unstarted = new ArrayDeque<>();
        /** On helpers. */
        private int runningCount;
        /** The most that a task has needed of late. */
        private long taskBytes = FIRST_GUESS_BYTES;
        /** After a failure, later tasks are likely to be in vain. */
        private int failedCount;

        private Job(int maxHelperCount, Allowance caller) {
            this.maxHelperCount = maxHelperCount;
            this.caller = caller;
        }

        <T> Task<T> newTask(Supplier<T> work, ToLongFunction<T> sizeBytes) {
            return new Task<>(work, sizeBytes, caller.forTask());
        }

        void add(Collection<? extends Task<?>> tasks) {
            synchronized (Crew.this) {
                unstarted.addAll(tasks);
            }
        }

        /**
         * The result of the first task that has not been taken. Runs that task, or later ones while a helper has it.
         *
         * @param later the tasks after it, if they may be {@link Workers.PureTask}s
         */
        <T> T take(Task<T> task, SequencedCollection<Task<T>> later) {
            if (!caller.isTask()) {
                pool.betweenTasks();
            }
            for (Task<?> own = nextUntilEnded(task); own != null; own = nextUntilEnded(task)) {
                own.run(own != task);
                synchronized (Crew.this) {
                    ended(own);
                }
            }
            if (task.isWorthRepeating() && maxHelperCount > 0) {
                synchronized (Crew.this) {
                    awaitUntil(() -> runningCount == 0);
                    later.reversed().forEach(this::putBack);
                }
                task.run(false);
                synchronized (Crew.this) {
                    failedCount--;
                    ended(task);
                }
            }
            return task.handOver();
        }

        /** Frees the memory of a result that can be made again. */
        private void putBack(Task<?> task) {
            if (task.isEnded && task.work instanceof Workers.PureTask) {
                failedCount -= task.failure == null ? 0 : 1;
                task.isEnded = false;
                task.result = null;
                task.allowance.close();
                unstarted.addFirst(task);
            }
        }

        /** Null when the awaited task has ended. */
        private @Nullable Task<?> nextUntilEnded(Task<?> awaited) {
            Task<?> next;
            int missingCount;
            synchronized (Crew.this) {
                awaitUntil(() -> awaited.isEnded || unstarted.peekFirst() == awaited
                        || (!unstarted.isEmpty() && failedCount == 0));
                next = awaited.isEnded ? null : startNext();
                missingCount = Math.min(Math.min(unstarted.size(), usefulHelperCount() - runningCount),
                        maxHelperCount - helperCount);
                helperCount += Math.max(0, missingCount);
                if (!unstarted.isEmpty()) {
                    openJobs.add(this);
                }
            }
            for (int i = 0; i < missingCount; i++) {
                pool.offer(Crew.this::help);
            }
            return next;
        }

        /** Together the helpers leave half of the free memory alone. */
        private int usefulHelperCount() {
            return failedCount > 0 ? 0 : (int) Math.min(maxHelperCount, caller.freeBytes() / 2 / taskBytes);
        }

        private Task<?> startNext() {
            Task<?> task = unstarted.removeFirst();
            if (unstarted.isEmpty()) {
                openJobs.remove(this);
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

        /** Ends the job. The tasks include all that have not been taken. */
        void abandon(Collection<? extends Task<?>> tasks) {
            synchronized (Crew.this) {
                unstarted.clear();
                openJobs.remove(this);
                for (Task<?> task : tasks) {
                    task.allowance.cancel();
                }
                awaitUntil(() -> runningCount == 0);
            }
            for (Task<?> task : tasks) {
                task.allowance.close();
            }
        }
    }

    /** Belongs to the thread that starts it until it has ended, and then to the job's. */
    static final class Task<T> {
        private final Supplier<T> work;
        private final ToLongFunction<T> sizeBytes;
        private final Allowance allowance;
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

        /** @param isAhead its input and result are in memory beside those of the task that is due, and so are counted */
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

        private boolean isWorthRepeating() {
            return work instanceof Workers.PureTask && failure instanceof UserException e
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
