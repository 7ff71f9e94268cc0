package io.millrace.coordination.thread;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

final class PlatformThreads implements Threads {
    private record PlatformTask(Thread thread) implements Task {
        @Override
        public void interrupt() {
            thread.interrupt();
        }

        @Override
        public boolean join(Duration timeout) throws InterruptedException {
            return thread.join(timeout.isNegative() ? Duration.ZERO : timeout);
        }

        @Override
        public boolean isAlive() {
            return thread.isAlive();
        }
    }

    private static final class LockSignal implements Signal {
        private final Lock lock = new ReentrantLock();
        private final Condition raised = lock.newCondition();
        private final AtomicLong count = new AtomicLong();

        @Override
        public long count() {
            return count.get();
        }

        @Override
        public void raise() {
            lock.lock();
            try {
                count.incrementAndGet();
                raised.signalAll();
            } finally {
                lock.unlock();
            }
        }

        @Override
        public boolean awaitBeyond(long seen, Duration timeout) throws InterruptedException {
            lock.lock();
            try {
                long leftNs = timeout.toNanos();
                while (count.get() <= seen && leftNs > 0) {
                    leftNs = raised.awaitNanos(leftNs);
                }
                return count.get() > seen;
            } finally {
                lock.unlock();
            }
        }
    }

    /** The caller reads the fields after the thread has ended. */
    private static final class HeavyCall<T> implements Runnable {
        private final Supplier<T> work;
        private @Nullable T result;
        private @Nullable Throwable failure;

        HeavyCall(Supplier<T> work) {
            this.work = work;
        }

        @Override
        public void run() {
            try {
                result = work.get();
            } catch (RuntimeException | Error e) {
                failure = e;
            }
        }

        T outcome() {
            if (failure instanceof Error error) {
                throw error;
            }
            if (failure instanceof RuntimeException exception) {
                throw exception;
            }
            return Objects.requireNonNull(result);
        }
    }

    @Override
    public Task startLight(String name, Runnable body) {
        return new PlatformTask(Thread.ofVirtual().name(name).start(body));
    }

    @Override
    public <T> T callHeavy(String name, Supplier<T> work) {
        HeavyCall<T> call = new HeavyCall<>(work);
        Thread thread = Thread.ofPlatform().daemon().name(name).start(call);
        boolean isInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                isInterrupted = true;
                thread.interrupt();
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        return call.outcome();
    }

    @Override
    public Task start(String name, Runnable body) {
        return new PlatformTask(Thread.ofPlatform().daemon().name(name).start(body));
    }

    @Override
    public Signal newSignal() {
        return new LockSignal();
    }
}
