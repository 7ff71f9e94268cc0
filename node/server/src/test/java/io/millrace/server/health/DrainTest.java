package io.millrace.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.rpc.proto.DrainState;
import io.millrace.api.rpc.proto.DrainStatus;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.call.NodeCalls;
import java.time.Duration;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

final class DrainTest {
    @Test
    void aFailureIsShownAndTheDrainCanStillBeUndone() throws InterruptedException {
        try (Drain drain = new Drain("n1")) {
            // Without tables, the first step fails.
            drain.opened(
                    new Drain.Work(null, null, null, null, null, null, null, NodeCalls.alone("n1"), null, null, null));

            drain.start();
            await(drain, status -> status.toString().contains("NullPointerException"));
            assertThat(drain.status().getState()).isEqualTo(DrainState.DRAIN_STATE_RUNNING);

            drain.undo();
            await(drain, status -> status.getState() == DrainState.DRAIN_STATE_NONE);
        }
    }

    private static void await(Drain drain, Predicate<DrainStatus> condition) {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, Duration.ofSeconds(20));
        while (!condition.test(drain.status())) {
            assertThat(!deadline.isPassed() && deadline.sleep(Duration.ofMillis(5))).as("%s", drain.status()).isTrue();
        }
    }
}
