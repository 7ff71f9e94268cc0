package io.millrace.coordination.zookeeper;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Holds requests back until the present connection is checked: behind the same address there may be other data now, even within one
 * session. The first thread that comes runs the check, and only its requests pass meanwhile. For any thread.
 */
final class ConnectionGate {
    private final AtomicLong losses = new AtomicLong();
    private final ReentrantLock checking = new ReentrantLock();
    private volatile Runnable check = () -> {};
    /** The count of losses when the last check that passed began. */
    private volatile long checkedAt = -1;

    void checkWith(Runnable next) {
        check = next;
        lost();
    }

    /** Call it before any thread can see the client as connected again. */
    void lost() {
        losses.incrementAndGet();
    }

    /** Whether the caller may send now; false if another thread is still checking after this wait. Throws what the check throws. */
    boolean pass(Duration wait) throws InterruptedException {
        if (checkedAt == losses.get() || checking.isHeldByCurrentThread()) {
            return true;
        }
        if (!checking.tryLock(wait.toNanos(), TimeUnit.NANOSECONDS)) {
            return false;
        }
        try {
            long before = losses.get();
            if (checkedAt != before) {
                check.run();
                checkedAt = before;
            }
            return before == losses.get();
        } finally {
            checking.unlock();
        }
    }
}
