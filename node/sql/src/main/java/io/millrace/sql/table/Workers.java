package io.millrace.sql.table;

import io.millrace.values.allowance.Allowance;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks of a query on the calling thread and on free threads of the node. The caller always works, so a query never waits for a
 * thread. Calls may be nested, and several may be under way at once. Thread-safe.
 *
 * <p>A task runs under an allowance of its own, which counts towards the query's and ends with the task. So it uses the static methods
 * of {@link Allowance} and never {@link QueryContext#allowance}; what it leaves in memory, it reports to a {@code Room}. Fewer threads help
 * when memory is short.
 */
public final class Workers {
    private static final int TASKS_PER_THREAD = 4;

    private final TaskGroup taskGroup;
    private final int threadCount;
    private final Allowance query;

    /** Owned by the thread that has asked for them. */
    public interface Results<T> extends AutoCloseable {
        /** Null at the end. Throws what the task threw, or the supplier of tasks in its place. */
        @Nullable
        T next();

        /** Cancels the tasks that ran ahead. When this returns, none runs. */
        @Override
        void close();
    }

    /**
     * A task of {@link #inOrder} without side effects. If it runs out of memory beside others, it is repeated alone. If it has run ahead and
     * other work of the query lacks memory, its result is dropped, and made again later.
     */
    public interface PureTask<T> extends Supplier<T> {
        /** About the size of its input in memory. It limits how far tasks run ahead. */
        long inputBytes();

        static <T> PureTask<T> of(long inputBytes, Supplier<T> work) {
            return new PureTask<>() {
                @Override
                public long inputBytes() {
                    return inputBytes;
                }

                @Override
                public T get() {
                    return work.get();
                }
            };
        }
    }

    Workers(TaskGroup taskGroup, int threadCount, Allowance query) {
        this.taskGroup = taskGroup;
        this.threadCount = threadCount;
        this.query = query;
    }

    /** The caller's included. For sizing windows, never for cutting work: results must not depend on it. */
    public int threadCount() {
        return threadCount;
    }

    /**
     * Runs the task once for each number from 0, and returns when all have ended. They start in ascending order. After an error no more
     * start, and the error of the lowest number is thrown.
     */
    public void forEach(int count, IntConsumer task) {
        TaskGroup.TaskSet taskSet = taskGroup.newTaskSet(threadCount, Allowance.currentOr(query));
        List<TaskGroup.Task<Integer>> tasks = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int number = i;
            tasks.add(taskSet.newTask(() -> {
                task.accept(number);
                return number;
            }, _ -> 0));
        }
        try {
            taskSet.add(tasks);
            tasks.forEach(taskSet::take);
        } finally {
            taskSet.abandon();
        }
    }

    /**
     * The results of tasks in the order of the tasks, while later ones run ahead, bounded in number and bytes. With one thread nothing
     * runs ahead.
     *
     * @param tasks asked on the caller's thread, from {@link Results#next}; gives null at the end
     * @param sizeBytes of a result, which counts as the query's until {@code next} returns it
     */
    public <T> Results<T> inOrder(Supplier<@Nullable Supplier<T>> tasks, ToLongFunction<T> sizeBytes) {
        return inOrder(TASKS_PER_THREAD * threadCount, tasks, sizeBytes);
    }

    /** The same for large tasks, of which at most so many are made and not yet answered. */
    public <T> Results<T> inOrder(int mostTasks, Supplier<@Nullable Supplier<T>> tasks, ToLongFunction<T> sizeBytes) {
        Allowance caller = Allowance.currentOr(query);
        return new TaskWindow<>(taskGroup.newTaskSet(threadCount, caller), threadCount, mostTasks, caller, tasks,
                sizeBytes);
    }

    /** The same for inputs that are known beforehand. The task of each is made on the caller's thread, when its turn comes. */
    public <I, T> Results<T> inOrder(List<I> inputs, Function<I, Supplier<T>> task, ToLongFunction<T> sizeBytes) {
        Iterator<I> each = inputs.iterator();
        return inOrder(() -> each.hasNext() ? task.apply(each.next()) : null, sizeBytes);
    }
}
