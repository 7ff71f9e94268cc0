package io.millrace.storage.cold;

import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Real threads whose time stands still while one of them runs, and leaps when all wait here. The test's thread is one of them. */
final class VirtualTime implements Threads, Ticker {
    private record Wait(Thread thread, BooleanSupplier isOver, long deadlineNs) {}

    private final List<Wait> waits = new ArrayList<>();
    private int threadCount = 1;
    private long nowNs;

    @Override
    public synchronized long nanoTime() {
        return nowNs;
    }

    @Override
    public void sleep(Duration pause) throws InterruptedException {
        var _ = await(() -> false, pause);
    }

    private synchronized boolean await(BooleanSupplier isOver, Duration timeout) throws InterruptedException {
        Wait own = new Wait(Thread.currentThread(), isOver, nowNs + timeout.toNanos());
        waits.add(own);
        try {
            while (!canEnd(own)) {
                if (waits.size() == threadCount && waits.stream().noneMatch(this::canEnd)) {
                    nowNs = waits.stream().mapToLong(Wait::deadlineNs).min().orElseThrow();
                    notifyAll();
                } else {
                    wait();
                }
            }
        } finally {
            waits.remove(own);
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return isOver.getAsBoolean();
    }

    private boolean canEnd(Wait wait) {
        return wait.isOver().getAsBoolean() || wait.deadlineNs() <= nowNs || wait.thread().isInterrupted();
    }

    private synchronized void change(Runnable change) {
        change.run();
        notifyAll();
    }

    @Override
    public Signal newSignal() {
        AtomicLong rings = new AtomicLong();
        return new Signal() {
            @Override
            public long count() {
                return rings.get();
            }

            @Override
            public void raise() {
                change(rings::incrementAndGet);
            }

            @Override
            public boolean awaitBeyond(long seen, Duration timeout) throws InterruptedException {
                return await(() -> rings.get() > seen, timeout);
            }
        };
    }

    @Override
    public Task start(String name, Runnable body) {
        Signal ended = newSignal();
        change(() -> threadCount++);
        Thread thread = Thread.ofVirtual().name(name).start(() -> {
            try {
                body.run();
            } finally {
                ended.raise();
                change(() -> threadCount--);
            }
        });
        return new Task() {
            @Override
            public void interrupt() {
                thread.interrupt();
            }

            @Override
            public boolean join(Duration timeout) throws InterruptedException {
                return ended.awaitBeyond(0, timeout);
            }

            @Override
            public boolean isAlive() {
                return ended.count() == 0;
            }
        };
    }
}
