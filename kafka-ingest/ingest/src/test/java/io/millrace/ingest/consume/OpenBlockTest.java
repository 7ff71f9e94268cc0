package io.millrace.ingest.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ledger.Counters;
import io.millrace.ingest.block.BlockLimits;
import io.millrace.ingest.block.ErrorPolicy;
import io.millrace.ingest.consume.LoopFixture.World;
import io.millrace.ingest.settings.ErrorMode;
import io.millrace.values.column.LongColumn;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A block accounts for exactly the messages that it has taken, wherever it ends. */
final class OpenBlockTest {
    private static final TopicPartition P0 = LoopFixture.P0;
    private static final TopicPartition P1 = LoopFixture.P1;

    private final World world = new World();

    @ParameterizedTest
    @CsvSource({"STREAM, 2, 0, 0", "DEFAULT, 1, 1, 0", "DEAD_LETTER_QUEUE, 1, 0, 1"})
    void aBrokenMessageAtTheEndOfABlockIsNotReadAgain(ErrorMode mode, long inserted, long skipped, long deadLettered) {
        LoopFixture f = new LoopFixture(world, "node1", new BlockLimits(1000, 1 << 20, Duration.ofSeconds(7)), mode, 5,
                ResetPolicy.EARLIEST, new Random(1));
        f.decoder.isAwayFor = LoopFixture.json(2)::equals; // so no later message moves the ledger
        f.source.assign(List.of(P0));
        f.produce(P0, 1);
        world.kafka().append(P0, "{broken");
        f.produce(P0, 1);
        f.flush();

        assertThat(f.ledger(P0).nextOffset()).isEqualTo(2);
        assertThat(f.ledger(P0).counters()).isEqualTo(new Counters(2, inserted, 0, skipped, deadLettered, 0));
        assertThat(world.store().rowCount()).isEqualTo(inserted);
        assertThat(f.log.status().counts().errorRows()).isEqualTo(inserted - 1);
    }

    @Test
    void aRowOfDefaultsDoesNotShiftTheBlameForAViewsErrorToAnotherMessage() {
        LoopFixture f = new LoopFixture(world, "node1", new BlockLimits(1000, 1 << 20, Duration.ofSeconds(2)),
                ErrorMode.STREAM, 0, ResetPolicy.EARLIEST, new Random(1));
        f.sink.view = new PickyView();
        f.source.assign(List.of(P0));
        world.kafka().append(P0, "{broken");
        world.kafka().append(P0, PickyView.poison(ErrorPolicy.SKIP));
        f.produce(P0, 1);
        f.steps(60);

        assertThat(world.store().rejected(ErrorPolicy.SKIP)).containsExactly("events-0@1");
        assertThat(world.store().offsets().keySet()).containsExactly("events-0@0", "events-0@2");
    }

    @Test
    void topicPartitionsThatArriveInReverseOrderAreSorted() {
        LoopFixture f = LoopFixture.of(world, "node1");
        f.source.assign(List.of(P0, P1));
        f.produce(P1, 1);
        f.steps(3);
        f.produce(P0, 1);
        f.flush();

        LongColumn partitions = (LongColumn) world.store().blocks().getFirst().column("_partition");
        assertThat(List.of(partitions.valueAt(0), partitions.valueAt(1))).containsExactly(0L, 1L);
    }

    @Test
    void eachMessageOfSeveralPollsCountsOnceAsRead() {
        LoopFixture f = LoopFixture.of(world, "node1");
        String twoRows = LoopFixture.json(1).repeat(2);
        f.source.maxPerPartition = 2;
        f.source.assign(List.of(P0));
        for (int i = 0; i < 5; i++) {
            world.kafka().append(P0, twoRows);
        }
        f.flush();

        ConsumerStatus.Counts counts = f.log.status().counts();
        assertThat(List.of(counts.messagesRead(), counts.rowsRead(), counts.bytesRead())).containsExactly(5L, 10L,
                5L * twoRows.length());
    }

    @Test
    void aViewThatWasAddedWhileNoMessageArrivedGetsItsVirtualColumnsInTheFirstBlock() {
        LoopFixture f = LoopFixture.of(world, "node1");
        f.source.assign(List.of(P0));
        f.steps(2);
        f.sink.columns = Set.of("_topic", "_partition", "_offset", "_key");
        f.produce(P0, 1);
        f.flush();

        assertThat(world.store().blocks().getFirst().schema().names()).contains("_key");
    }
}
