package io.millrace.clustertests.simulation;

import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.ThreadPool;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;

/** Threads, signals and time of one simulated process. */
final class SimulatedThreads implements Threads, Ticker {
    private static final long LONGEST_WAIT_NS = Duration.ofDays(1).toNanos();

    private final Fibers fibers;
    private final SimulatedProcess process;
    private final Dice dice;

    SimulatedThreads(Fibers fibers, SimulatedProcess process, Dice dice) {
        this.dice = dice;
        this.fibers = fibers;
        this.process = process;
    }

    @Override
    public Task start(String name, Runnable body) {
        Fibers.Fiber fiber = fibers.start(process, name, body);
        return new Task() {
            @Override
            public void interrupt() {
                fiber.interrupt();
            }

            @Override
            public boolean join(Duration timeout) throws InterruptedException {
                return fiber.join(bounded(timeout));
            }

            @Override
            public boolean isAlive() {
                return fiber.isAlive();
            }
        };
    }

    @Override
    public ThreadPool newPool(String name) {
        return ThreadPool.NONE;
    }

    @Override
    public RandomGenerator random() {
        return dice;
    }

    @Override
    public UUID newUuid() {
        return new UUID(dice.nextLong(), dice.nextLong());
    }

    @Override
    public Signal newSignal() {
        return new FiberSignal();
    }

    @Override
    public long nanoTime() {
        return fibers.nowNs();
    }

    @Override
    public void sleep(Duration pause) throws InterruptedException {
        Fibers.Fiber fiber = fibers.current();
        long endNs = fibers.nowNs() + bounded(pause);
        do {
            if (Thread.interrupted()) {
                throw new InterruptedException("interrupted");
            }
            fiber.park(endNs);
        } while (fibers.nowNs() < endNs);
    }

    private static long bounded(Duration timeout) {
        return timeout.isNegative() ? 0
                : timeout.compareTo(Duration.ofDays(1)) > 0 ? LONGEST_WAIT_NS : timeout.toNanos();
    }

    private final class FiberSignal implements Signal {
        private final List<Fibers.Fiber> waiting = new ArrayList<>(2);
        private long rings;

        @Override
        public long count() {
            return rings;
        }

        @Override
        public void raise() {
            rings++;
            for (Fibers.Fiber each : waiting) {
                each.wake();
            }
        }

        @Override
        public boolean awaitBeyond(long seen, Duration timeout) throws InterruptedException {
            if (Thread.interrupted()) {
                throw new InterruptedException("interrupted");
            }
            if (rings > seen) {
                return true;
            }
            Fibers.Fiber fiber = fibers.current();
            long endNs = fibers.nowNs() + bounded(timeout);
            waiting.add(fiber);
            try {
                while (rings <= seen) {
                    if (fibers.nowNs() >= endNs) {
                        return false;
                    }
                    fiber.park(endNs);
                    if (Thread.interrupted()) {
                        throw new InterruptedException("interrupted");
                    }
                }
                return true;
            } finally {
                waiting.remove(fiber);
            }
        }
    }
}
