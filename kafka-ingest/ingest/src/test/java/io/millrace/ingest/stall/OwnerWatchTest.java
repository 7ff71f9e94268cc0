package io.millrace.ingest.stall;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.time.Retry;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

final class OwnerWatchTest {
    private static final TopicPartition A = new TopicPartition("t", 0);

    private final FakeView view = new FakeView();
    private final OwnerWatch watch = new OwnerWatch(view,
            Retry.doubling(Duration.ofSeconds(10), Duration.ofMinutes(5)));

    /** The seconds at which a rebalance is asked for. */
    private List<Integer> rebalances(int fromSecond, int endSecondExclusive, long changeCount) {
        return IntStream.range(fromSecond / 5, endSecondExclusive / 5)
                .map(i -> i * 5)
                .filter(second -> !watch.look(Set.of(A), changeCount, second * 1000L).isEmpty())
                .boxed()
                .toList();
    }

    @Test
    void aPartitionWithoutAnOwnerCausesRebalancesEverMoreSeldom() {
        assertThat(rebalances(0, 100, 0)).containsExactly(5, 20, 45, 90);
    }

    @Test
    void aRebalanceThatIsUnderWayIsLeftAlone() {
        view.isStable = false;
        assertThat(rebalances(0, 100, 0)).isEmpty();
    }

    @Test
    void theCoordinatorIsAskedOnlyAfterAChange() {
        view.owners.put(A, "there");
        assertThat(rebalances(0, 100, 0)).isEmpty();
        assertThat(view.questions).isOne();
        view.owners.clear();
        assertThat(rebalances(100, 110, 1)).containsExactly(105);
    }
}
