package io.millrace.server.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.time.Ticker;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class PasswordThrottleTest {
    private static final InetAddress PROXY = InetAddress.ofLiteral("203.0.113.5");
    private static final InetAddress OTHER = InetAddress.ofLiteral("203.0.113.6");

    private final PasswordThrottle turns = new PasswordThrottle(new WrongPasswords(Ticker.SYSTEM));
    private final List<String> served = new CopyOnWriteArrayList<>();
    private final List<ErrorCode> refused = new CopyOnWriteArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    @Test
    void guessesFillTheQueueAndOthersStillGoFirst() throws InterruptedException {
        turns.during("first", PROXY, () -> {
            arrive("from elsewhere", OTHER);
            arrive("another name", PROXY);
            for (int i = 0; i < PasswordThrottle.MAX_WAITING; i++) {
                arrive("guessed", PROXY);
            }
            arrive("guessed", OTHER);
            assertThat(served).as("one at a time").isEmpty();
            return true;
        });
        for (Thread thread : threads) {
            assertThat(thread.join(Duration.ofMinutes(1))).isTrue();
        }
        assertThat(served).hasSize(PasswordThrottle.MAX_WAITING)
                .startsWith("from elsewhere", "guessed", "another name");
        assertThat(refused).hasSize(3).containsOnly(ErrorCode.TOO_MANY_SIMULTANEOUS_QUERIES);
    }

    /** Returns when it waits, or has been sent away. */
    private void arrive(String name, InetAddress from) {
        Thread thread = Thread.startVirtualThread(() -> {
            try {
                turns.during(name, from, () -> served.add(name));
            } catch (UserException e) {
                refused.add(e.code());
            }
        });
        threads.add(thread);
        while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }
    }
}
