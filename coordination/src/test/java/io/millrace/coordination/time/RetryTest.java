package io.millrace.coordination.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.memory.ManualTicker;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RetryTest {
    private static final Duration FIRST = Duration.ofMillis(10);
    private static final Duration LONGEST = Duration.ofMillis(50);

    private final ManualTicker ticker = new ManualTicker();
    private final Deadline deadline = Deadline.after(ticker, Duration.ofMillis(100));
    private final Retry retry = Retry.doubling(FIRST, LONGEST);
    private int tries;

    private int call(Supplier<Integer> attempt) {
        return retry.call(deadline, List.of(RetriableException.class, UnknownOutcomeException.class), attempt,
                (last, mayBeDone) -> new IllegalStateException("mayBeDone=" + mayBeDone, last));
    }

    @Test
    void pausesDoubleUpToTheLongestAndStartAgainAfterASuccess() {
        assertThat(Stream.generate(retry::nextPause).limit(3).map(Duration::toMillis)).containsExactly(10L, 20L, 40L);
        assertThat(Stream.generate(retry::nextPause).limit(200)).containsOnly(LONGEST);
        retry.reset();
        assertThat(retry.nextPause()).isEqualTo(FIRST);
    }

    @Test
    void jitterTakesAtMostHalfAndFollowsTheSeed() {
        Supplier<List<Long>> pausesMs = () -> Stream.generate(Retry.withJitter(FIRST, FIRST, new Random(1))::nextPause)
                .limit(200)
                .map(Duration::toMillis)
                .toList();
        assertThat(pausesMs.get()).containsOnly(5L, 6L, 7L, 8L, 9L, 10L).isEqualTo(pausesMs.get());
    }

    @Test
    void triesUntilItWorks() {
        assertThat(call(() -> {
            if (++tries < 3) {
                throw new RetriableException("not yet");
            }
            return tries;
        })).isEqualTo(3);
    }

    @Test
    void givesUpAtTheDeadlineAndRemembersAnUnknownOutcome() {
        assertThatThrownBy(() -> call(() -> {
            throw ++tries == 1 ? new UnknownOutcomeException("lost") : new RetriableException("try " + tries);
        })).hasMessage("mayBeDone=true").hasRootCauseMessage("try 5");
        assertThat(deadline.remainingNs()).isZero();
    }

    @Test
    void otherFailuresAreNotTriedAgain() {
        assertThatThrownBy(() -> call(() -> {
            throw new ConflictException("try " + ++tries);
        })).hasMessage("try 1");
    }

    @Test
    void anInterruptEndsThePause() {
        Thread.currentThread().interrupt();
        boolean mayGoOn = retry.pause(deadline);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(mayGoOn).isFalse();
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> retry.pauseInterruptibly(deadline)).isInstanceOf(InterruptedException.class);
    }
}
