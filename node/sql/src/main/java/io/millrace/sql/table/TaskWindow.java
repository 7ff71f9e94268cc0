package io.millrace.sql.table;

import io.millrace.values.allowance.Allowance;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The tasks of {@link Workers#inOrder} that are made and not yet answered. Owned by the thread that asks for the results. */
final class TaskWindow<T> implements Workers.Results<T> {
    /** Inputs and results that wait take at most this part of the query's memory. */
    private static final int MEMORY_PART = 8;

    private final TaskGroup.TaskSet taskSet;
    private final int threadCount;
    private final int mostTasks;
    private final Allowance allowance;
    private final Supplier<@Nullable Supplier<T>> source;
    private final ToLongFunction<T> sizeBytes;
    private final Deque<TaskGroup.Task<T>> window = new ArrayDeque<>();
    private long inputBytes;
    /** The size of the largest recent result. */
    private long resultBytes;
    private long answeredCount;
    private boolean isSourceOver;
    /** It is thrown after the results of all tasks before it. */
    private @Nullable RuntimeException sourceFailure;

    TaskWindow(TaskGroup.TaskSet taskSet, int threadCount, int mostTasks, Allowance allowance,
            Supplier<@Nullable Supplier<T>> source,
            ToLongFunction<T> sizeBytes) {
        this.taskSet = taskSet;
        this.threadCount = threadCount;
        this.mostTasks = mostTasks;
        this.allowance = allowance;
        this.source = source;
        this.sizeBytes = sizeBytes;
    }

    @Override
    public @Nullable T next() {
        refill();
        TaskGroup.Task<T> task = window.pollFirst();
        if (task == null) {
            if (sourceFailure != null) {
                throw sourceFailure;
            }
            return null;
        }
        inputBytes -= task.inputBytes();
        T result = taskSet.take(task);
        resultBytes = Math.max(task.resultBytes(), resultBytes - resultBytes / 8);
        answeredCount++;
        return result;
    }

    /** The window starts small, so that a LIMIT wastes little. It is filled in bursts, so that threads are woken seldom. */
    private void refill() {
        long most = threadCount == 1 ? 1
                : Math.min(threadCount + answeredCount, mostTasks);
        if (window.size() > 2 * threadCount) {
            return;
        }
        long mostBytes = Math.min(allowance.limitBytes() / MEMORY_PART, allowance.freeBytes() / 2);
        List<TaskGroup.Task<T>> added = new ArrayList<>();
        try {
            while (!isSourceOver && window.size() < most
                    && (window.isEmpty() || Math.max(inputBytes, window.size() * resultBytes) < mostBytes)) {
                Supplier<T> work = source.get();
                if (work == null) {
                    isSourceOver = true;
                } else {
                    TaskGroup.Task<T> task = taskSet.newTask(work, sizeBytes);
                    inputBytes += task.inputBytes();
                    window.add(task);
                    added.add(task);
                }
            }
        } catch (RuntimeException e) {
            sourceFailure = e;
            isSourceOver = true;
        } finally {
            taskSet.add(added);
        }
    }

    @Override
    public void close() {
        isSourceOver = true;
        sourceFailure = null;
        taskSet.abandon();
        window.clear();
    }
}
