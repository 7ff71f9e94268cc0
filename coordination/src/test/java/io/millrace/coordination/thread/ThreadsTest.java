package io.millrace.coordination.thread;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class ThreadsTest {
    private static final Duration LONG = Duration.ofMinutes(2);

    @Test
    void aRingBetweenLookAndWaitIsNotMissed() throws InterruptedException {
        Signal signal = Threads.PLATFORM.newSignal();
        long seen = signal.count();
        signal.raise();
        assertThat(signal.awaitBeyond(seen, LONG)).isTrue();
        assertThat(signal.awaitBeyond(signal.count(), Duration.ofMillis(1))).isFalse();
    }

    @Test
    void aRingWakesEverybody() throws InterruptedException {
        Signal signal = Threads.PLATFORM.newSignal();
        long seen = signal.count();
        CountDownLatch woken = new CountDownLatch(3);
        for (int i = 0; i < 3; i++) {
            Threads.PLATFORM.start("waits-" + i, () -> {
                try {
                    if (signal.awaitBeyond(seen, LONG)) {
                        woken.countDown();
                    }
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
        }
        signal.raise();
        assertThat(woken.await(120, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void anInterruptEndsTheWait() throws InterruptedException {
        Signal signal = Threads.PLATFORM.newSignal();
        AtomicBoolean interrupted = new AtomicBoolean();
        Task task = Threads.PLATFORM.start("waits", () -> {
            try {
                signal.awaitBeyond(signal.count(), LONG);
            } catch (InterruptedException e) {
                interrupted.set(true);
                Thread.currentThread().interrupt();
            }
        });
        task.interrupt();
        assertThat(task.join(LONG)).isTrue();
        assertThat(task.isAlive()).isFalse();
        assertThat(interrupted).isTrue();
    }

    @Test
    void aWorkerRunsItsTasksInOrderOnOneThread() throws InterruptedException {
        List<String> ran = new CopyOnWriteArrayList<>();
        CountDownLatch done = new CountDownLatch(3);
        try (Worker worker = new Worker(Threads.PLATFORM, "worker")) {
            for (int i = 0; i < 3; i++) {
                int each = i;
                worker.execute(() -> {
                    ran.add(Thread.currentThread().getName() + each);
                    done.countDown();
                });
            }
            assertThat(done.await(120, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(ran).containsExactly("worker0", "worker1", "worker2");
    }

    @Test
    void closingAWorkerInterruptsItsTaskAndRefusesMore() throws InterruptedException {
        Worker worker = new Worker(Threads.PLATFORM, "worker");
        CountDownLatch started = new CountDownLatch(1);
        CountDownLatch interrupted = new CountDownLatch(1);
        worker.execute(() -> {
            started.countDown();
            try {
                Thread.sleep(LONG);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                interrupted.countDown();
            }
        });
        assertThat(started.await(120, TimeUnit.SECONDS)).isTrue();
        worker.close();
        assertThat(interrupted.await(120, TimeUnit.SECONDS)).isTrue();
        assertThatThrownBy(() -> worker.execute(() -> {
        })).isInstanceOf(RejectedExecutionException.class);
    }
}
