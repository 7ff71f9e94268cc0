package io.millrace.coordination.thread;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class HeavyCallTest {
    @Test
    void anErrorReachesTheCaller() {
        Error error = new OutOfMemoryError();
        assertThatThrownBy(() -> Threads.PLATFORM.runHeavy("heavy", () -> {
            throw error;
        })).isSameAs(error);
    }

    @Test
    void anInterruptReachesTheWorkAndStaysWithTheCaller() {
        Thread.currentThread().interrupt();
        boolean hasSlept = Threads.PLATFORM.callHeavy("heavy",
                () -> Deadline.after(Ticker.SYSTEM, Duration.ofMinutes(1)).sleep(Duration.ofMinutes(1)));
        assertThat(Thread.interrupted()).isTrue();
        assertThat(hasSlept).isFalse();
    }
}
