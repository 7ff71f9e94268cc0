package io.millrace.clustertests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class MissedDeadlineTest {
    private static void assertNotExcused(MissedDeadline.Attempt attempt, String message) {
        assertThatThrownBy(() -> MissedDeadline.in(attempt)).hasMessageContaining(message);
    }

    @Test
    void aWaitThatEndsInVainIsAMissedDeadline() throws Exception {
        assertThat(MissedDeadline.in(() -> Await.until("it begins", Duration.ZERO, () -> false))).isPresent();
        assertThat(MissedDeadline.in(() -> Await.until("it begins", Duration.ZERO, () -> true))).isEmpty();
    }

    @Test
    void rowsThatStayWrongAreNotExcused() {
        assertNotExcused(() -> Await.untilRight("it has each row once", Duration.ZERO, () -> false), "each row once");
        assertNotExcused(() -> Await.nothingWrong("rows", Duration.ZERO, () -> Optional.of("doubled")), "doubled");
    }

    @Test
    void anAssertionOrAnErrorIsNotExcused() {
        assertNotExcused(() -> Await.until("it begins", Duration.ZERO, () -> {
            throw new AssertionError("doubled");
        }), "doubled");
        assertNotExcused(() -> {
            throw new IOException("refused");
        }, "refused");
    }
}
