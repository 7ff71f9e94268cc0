package io.millrace.coordination.thread;

/** Lets a pool that is sized for the cores start another thread while one of its own waits for the network. */
public final class PoolSlot {
    /**
     * The pool that this thread belongs to. It is a property of the thread, whatever work the thread does.
     */
    private static final ScopedValue<Pool> POOL = ScopedValue.newInstance();

    /** For any thread. */
    @FunctionalInterface
    public interface Pool {
        /** @param change 1 when a thread begins to wait, -1 when it goes on */
        void waiting(int change);
    }

    private PoolSlot() {}

    /** Runs the work of one of the pool's threads. */
    public static void occupy(Pool pool, Runnable work) {
        ScopedValue.where(POOL, pool).run(work);
    }

    /** Runs a wait that may be long, on any thread. */
    public static void vacateDuring(Runnable wait) {
        Pool pool = POOL.orElse(_ -> {});
        pool.waiting(1);
        try {
            wait.run();
        } finally {
            pool.waiting(-1);
        }
    }
}
