package io.millrace.coordination.thread;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ThreadPoolTest {
    private final ThreadPool pool = new ThreadPool("test", 3);

    @AfterEach
    void close() {
        pool.close();
    }

    @Test
    void piecesRunSideBySideAndTheirResultsKeepTheirOrder() {
        Phaser together = new Phaser(3);
        assertThat(pool.map(3, i -> together.arriveAndAwaitAdvance() > 0 ? i * i : -1)).containsExactly(0, 1, 4);
        assertThat(pool.map(1000, i -> i)).isEqualTo(IntStream.range(0, 1000).boxed().toList());
    }

    @Test
    void theFirstFailureIsThrownAfterAllPiecesHaveEnded() {
        AtomicInteger ended = new AtomicInteger();
        assertThatThrownBy(() -> pool.map(100, i -> {
            ended.incrementAndGet();
            if (i % 10 == 7) {
                throw new IllegalArgumentException("piece " + i);
            }
            return i;
        })).isInstanceOf(IllegalArgumentException.class).hasMessage("piece 7");
        assertThat(ended).hasValue(100);
        assertThatThrownBy(() -> pool.map(2, _ -> {
            throw new StackOverflowError();
        })).isInstanceOf(StackOverflowError.class);
    }

    @Test
    void aCallerDoesItsTaskItselfWhileAllThreadsAreBusyOrGone() throws InterruptedException {
        Phaser held = new Phaser(4);
        Thread other = Thread.ofPlatform()
                .start(() -> pool.map(3, _ -> held.arriveAndAwaitAdvance() + held.arriveAndAwaitAdvance()));
        held.arriveAndAwaitAdvance();
        assertThat(pool.map(5, _ -> Thread.currentThread())).containsOnly(Thread.currentThread());
        held.arriveAndAwaitAdvance();
        other.join();
        pool.close();
        assertThat(pool.map(5, _ -> Thread.currentThread())).containsOnly(Thread.currentThread());
    }

    @Test
    void anInterruptStaysSetAndDoesNotCutTheTaskShort() {
        Thread.currentThread().interrupt();
        List<Integer> results = pool.map(20, i -> i);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(results).hasSize(20);
    }
}
