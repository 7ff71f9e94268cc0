package io.millrace.sql.table;

import java.util.function.BooleanSupplier;

/** One statement's access to the threads that all queries of a node share. Thread-safe. */
public interface WorkerPool {
    WorkerPool NONE = new WorkerPool() {
        @Override
        public int coreCount() {
            return 1;
        }

        @Override
        public void offer(BooleanSupplier turn) {
            throw new IllegalStateException("no threads");
        }
    };

    /** The most threads that should work for one query, its own included. */
    int coreCount();

    /**
     * Asks for one thread, and returns at once. Sooner or later a thread calls {@code turn} until that returns false; between two calls
     * it may serve other queries.
     */
    void offer(BooleanSupplier turn);

    /** Called by the query's own thread while it runs no task. It may be paused here for a moment, in favour of other work. */
    default void betweenTasks() {}
}
