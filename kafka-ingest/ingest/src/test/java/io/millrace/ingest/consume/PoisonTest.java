package io.millrace.ingest.consume;

import static io.millrace.ingest.consume.LoopFixture.P0;
import static io.millrace.ingest.consume.LoopFixture.P1;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ledger.Counters;
import io.millrace.ingest.block.BlockLimits;
import io.millrace.ingest.block.ErrorPolicy;
import io.millrace.ingest.settings.ErrorMode;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The consumer's loop with messages that a view or the parser fails on. */
final class PoisonTest {
    private final LoopFixture.World world = new LoopFixture.World();
    private final PickyView view = new PickyView();
    private final LoopFixture f = new LoopFixture(world, "node1", new BlockLimits(1000, 1 << 20, Duration.ofSeconds(2)),
            ErrorMode.DEAD_LETTER_QUEUE, 0, ResetPolicy.EARLIEST, new Random(1));

    @BeforeEach
    void assign() {
        f.sink.view = view;
        f.source.assign(List.of(P0, P1));
    }

    private void settle() {
        f.steps(150);
    }

    private void sevenWith(int position, String message) {
        f.source.maxPerPartition = 2; // the topic partitions take turns
        f.produce(P0, position);
        world.kafka().append(P0, message);
        f.produce(P0, 6 - position);
        f.produce(P1, 5);
        settle();
    }

    static IntStream positions() {
        return IntStream.range(0, 7);
    }

    @ParameterizedTest
    @MethodSource("positions")
    void anUnparsedMessageIsALetterWithoutASecondRead(int position) {
        sevenWith(position, "{broken");
        world.store().assertOnce(11);
        assertThat(world.store().rejected(ErrorPolicy.DEAD_LETTER_QUEUE)).containsExactly("events-0@" + position);
        assertThat(f.ledger(P0).counters()).isEqualTo(new Counters(7, 6, 0, 0, 1, 0));
        assertThat(f.log.status().counts().blocksDropped()).isZero();
        assertThat(view.sawTrace).isFalse();
    }

    @ParameterizedTest
    @MethodSource("positions")
    void allRowsOfASkippedMessageAreLeftOut(int position) {
        sevenWith(position, LoopFixture.json(1) + PickyView.poison(ErrorPolicy.SKIP) + LoopFixture.json(2));
        world.store().assertOnce(11);
        assertThat(world.store().rejected(ErrorPolicy.SKIP)).containsExactly("events-0@" + position);
        assertThat(f.ledger(P0).counters()).isEqualTo(new Counters(7, 6, 0, 1, 0, 0));
    }

    @ParameterizedTest
    @MethodSource("positions")
    void aStopHoldsOnlyItsTopicPartitionUntilTheViewIsMended(int position) {
        sevenWith(position, PickyView.poison(ErrorPolicy.STOP));
        world.store().assertOnce(5 + position);
        assertThat(f.exceptions()).contains("topic: events, partition: 0, offset: " + position);
        assertThat(f.log.status().counts().blocksDropped()).as("retries drop no block").isEqualTo(2);

        view.failing.clear();
        settle();
        world.store().assertOnce(12);
        f.produce(P1, 1);
        settle();
        assertThat(view.sawTrace).isFalse();
    }

    @Test
    void aViewThatStopsAtEverythingRunsFewTimes() {
        IntStream.range(0, 1000).forEach(_ -> world.kafka().append(P0, PickyView.poison(ErrorPolicy.STOP)));
        settle();
        assertThat(f.ledger(P0).nextOffset()).isZero();
        assertThat(view.runs).isBetween(10, 30);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void workIsBoundedWhenEveryMessageIsALetter(boolean isSlow) {
        view.isSlow = isSlow;
        IntStream.range(0, 500).forEach(_ -> world.kafka().append(P0, PickyView.poison(ErrorPolicy.DEAD_LETTER_QUEUE)));
        settle();
        assertThat(f.ledger(P0).counters()).isEqualTo(new Counters(500, 0, 0, 0, 500, 0));
        assertThat(view.runs).isLessThanOrEqualTo(isSlow ? 2000 : 1000);
        assertThat(world.store().rejected(ErrorPolicy.DEAD_LETTER_QUEUE)).hasSize(500).doesNotHaveDuplicates();
    }
}
