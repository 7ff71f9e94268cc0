package io.millrace.ingest.stall;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.source.ObservedPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

final class StallWatchTest {
    private static final TopicPartition A = new TopicPartition("t", 0);
    private static final TopicPartition B = new TopicPartition("t", 1);

    private final FakeView view = new FakeView();
    private final Map<TopicPartition, ConsumedPartition> held = new HashMap<>();
    private StallWatch watch = new StallWatch(view, Duration.ofSeconds(25), Duration.ofMillis(7500));
    private long nowMs;

    private void hold(TopicPartition partition, long committed, long read, long end) {
        held.put(partition, new ConsumedPartition(0, "", committed, read, read == end));
        view.ends.put(partition, end);
    }

    /** Looks every 5 s, each time after the step. Returns what any of the looks has found last. */
    private String during(int seconds, IntConsumer step) {
        String found = "";
        for (int i = 0; i < seconds / 5; i++) {
            step.accept(i);
            nowMs += 5000;
            String now = watch.look(view.partitions(), held, nowMs)
                    .stream()
                    .map(Stall::describe)
                    .collect(Collectors.joining(". "));
            found = now.isEmpty() ? found : now;
        }
        return found;
    }

    private String during(int seconds) {
        return during(seconds, _ -> {});
    }

    @Test
    void aConsumerThatBelievesItselfDoneStallsWhenItsTopicGrows() {
        hold(A, 3, 3, 3);
        assertThat(during(600)).isEmpty();
        view.ends.put(A, 5L);
        assertThat(during(25)).isEmpty();
        assertThat(during(5)).startsWith("t-0 has made no progress for 25 s, with a lag of 2")
                .contains("broker 2 at b:9092");
        hold(A, 3, 5, 5);
        assertThat(during(5)).isEmpty();
        assertThat(view.questions).as("questions to the coordinator").isZero();
    }

    @Test
    void readingTheSameMessagesAgainIsNoProgress() {
        assertThat(during(35, i -> hold(A, 3, 3 + i % 2 * 4, 100))).contains("with a lag of 97");
    }

    @Test
    void readingWithoutCommitsIsNoProgress() {
        assertThat(during(45, i -> hold(A, 0, i + 1, i + 1))).contains("is not being committed");
    }

    @Test
    void aLongFlushIntervalIsNoStallAndHidesNone() {
        watch = new StallWatch(view, Duration.ofSeconds(25), Duration.ofMinutes(10));
        assertThat(during(300, i -> hold(A, 0, i + 1, i + 2))).isEmpty();
        hold(A, 0, 61, 61);
        assertThat(during(200)).isEmpty();
        view.ends.put(A, 62L);
        assertThat(during(30)).contains("does not read");
    }

    @Test
    void aPartitionWaitsForItsTurnInABacklogButNotForEver() {
        hold(B, 0, 0, 50);
        assertThat(during(290, i -> hold(A, i, i, 1000))).isEmpty();
        assertThat(during(20, i -> hold(A, 100 + i, 100 + i, 1000))).startsWith("t-1");
    }

    @Test
    void progressElsewhereDoesNotHideAPartitionThatTheConsumerBelievesDone() {
        hold(B, 4, 4, 4);
        view.ends.put(B, 5L);
        assertThat(during(30, i -> hold(A, i, i, 1000))).startsWith("t-1");
    }

    @Test
    void aLeaderThatTellsNoEndIsAStallUnlessTheConsumerReads() {
        assertThat(during(60, i -> hold(A, i, i, ObservedPartition.NO_END))).isEmpty();
        assertThat(during(25)).contains("does not tell where it ends").doesNotContain("lag");
    }

    @Test
    void aLedgerThatCannotBeTakenIsAStallOnlyIfMessagesWait() {
        held.put(A, new ConsumedPartition(0, "ACQUIRING", -1, 0, false));
        view.ends.put(A, 9L);
        view.offsets.put(A, 9L);
        assertThat(during(60)).isEmpty();
        view.ends.put(A, 10L);
        assertThat(during(30)).contains("with a lag of 1: it waits in the state ACQUIRING");
    }

    @Test
    void aPartitionThatNobodyReadsStalls() {
        hold(A, 3, 3, 3);
        view.owners.put(A, "here");
        view.ends.put(B, 5L);
        assertThat(during(35)).contains("t-1", "with a lag of 5: no consumer of the group reads it");
        view.owners.put(B, "here");
        assertThat(during(5)).as("assigned, and never taken up").contains("t-1");
        view.isStable = false;
        assertThat(during(5)).contains("rebalance does not end");
    }

    @Test
    void anotherMembersPartitionIsItsOwnBusinessAndCostsNothingWhileIdle() {
        view.ends.put(B, 5L);
        view.owners.put(B, "there");
        assertThat(during(120, i -> view.ends.put(B, 5L + i))).as("paused there").isEmpty();
        during(60);
        view.questions = 0;
        assertThat(during(600)).isEmpty();
        assertThat(view.questions).isZero();
    }

    @Test
    void othersThatCommitDuringALongRebalanceDoNotStall() {
        view.isStable = false;
        view.ends.put(B, 1000L);
        assertThat(during(120, i -> view.offsets.put(B, (long) i))).isEmpty();
    }

    @Test
    void withoutACoordinatorOnlyANodeThatReadsNothingStalls() {
        view.isCoordinatorUp = false;
        view.ends.put(B, 5L);
        hold(A, 3, 3, 3);
        assertThat(during(60)).isEmpty();
        held.clear();
        assertThat(during(10)).contains("coordinator does not tell");
    }
}
