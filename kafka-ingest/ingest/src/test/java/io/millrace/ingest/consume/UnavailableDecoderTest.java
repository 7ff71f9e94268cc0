package io.millrace.ingest.consume;

import static io.millrace.ingest.consume.LoopFixture.P0;
import static io.millrace.ingest.consume.LoopFixture.P1;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ledger.Counters;
import io.millrace.ingest.block.BlockLimits;
import io.millrace.ingest.settings.ErrorMode;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The consumer's loop while its format says "not now". */
final class UnavailableDecoderTest {
    private final LoopFixture.World world = new LoopFixture.World();

    private LoopFixture waitingAtOffset5(ErrorMode mode, long skipBroken) {
        LoopFixture f = new LoopFixture(world, "node1", new BlockLimits(1000, 1 << 20, Duration.ofSeconds(7)), mode,
                skipBroken, ResetPolicy.EARLIEST, new Random(1));
        f.decoder.isAwayFor = LoopFixture.json(5)::equals;
        f.source.assign(List.of(P0, P1));
        f.produce(P0, 10);
        f.flush();
        return f;
    }

    @ParameterizedTest
    @CsvSource({"DEFAULT, 0", "DEFAULT, 100", "STREAM, 0", "STREAM, 100", "DEAD_LETTER_QUEUE, 0"})
    void theMessageWaitsWhileOthersAreCommittedAndIsStoredLater(ErrorMode mode, long skipBroken) {
        LoopFixture f = waitingAtOffset5(mode, skipBroken);
        f.produce(P1, 3);
        f.flush();
        world.store().assertOnce(8);
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(5);
        assertThat(f.ledger(P1).nextOffset()).isEqualTo(3);

        f.decoder.isAwayFor = _ -> false;
        world.ticker().advance(LoopFixture.TUNING.longestPause());
        f.flush();
        world.store().assertOnce(13);
        assertThat(f.ledger(P0).counters()).isEqualTo(new Counters(10, 10, 0, 0, 0, 0));
        assertThat(f.log.status().counts().errorRows()).isZero();
        assertThat(f.phase(P0)).isEqualTo(PartitionPhase.RUNNING);
    }

    @Test
    void triesBecomeRareAndTheStatusTellsWhy() {
        LoopFixture f = waitingAtOffset5(ErrorMode.DEFAULT, 0);
        f.steps(200);
        int before = f.decoder.refusals;
        f.steps(200); // 100 s, with pauses of 15 to 30 s
        assertThat(f.decoder.refusals - before).isBetween(3, 7);
        assertThat(f.phase(P0)).isEqualTo(PartitionPhase.DECODER_UNAVAILABLE);
        assertThat(f.source.paused()).containsExactly(P0);
        assertThat(f.exceptions()).containsOnlyOnce(RegistryDecoder.WHY)
                .contains("topic: events, partition: 0, offset: 5");
    }

    @Test
    void theNextOwnerStartsAtTheMessageThatWaited() {
        LoopFixture f = waitingAtOffset5(ErrorMode.STREAM, 0);
        f.source.revoke(List.of(P0));
        f.steps(1);
        LoopFixture next = LoopFixture.of(world, "node2");
        next.source.assign(List.of(P0));
        next.flush();
        world.store().assertOnce(10);
    }

    private LoopFixture lackingAllSchemas(ErrorMode mode) {
        LoopFixture f = new LoopFixture(world, "node1", new BlockLimits(1000, 1 << 20, Duration.ofSeconds(7)), mode,
                1000,
                ResetPolicy.EARLIEST, new Random(1));
        f.decoder.isUnknown = _ -> true;
        f.source.assign(List.of(P0));
        f.produce(P0, 200);
        return f;
    }

    private static void flush(LoopFixture f, int times) {
        for (int i = 0; i < times; i++) {
            f.flush();
        }
    }

    @ParameterizedTest
    @EnumSource(ErrorMode.class)
    void aRegistryThatLagsBreaksNoMessage(ErrorMode mode) {
        LoopFixture f = lackingAllSchemas(mode);
        flush(f, 3);
        assertThat(f.exceptions()).contains("offset: 0) waits", "not found");
        assertThat(f.decoder.refusals).isLessThan(15);
        f.decoder.isUnknown = _ -> false;
        flush(f, 2);
        world.store().assertOnce(200);
        assertThat(f.log.status().counts().errorRows()).isZero();
    }

    @Test
    void unknownIdsOfABacklogShareOneWaitAndLaterMessagesGetTheirOwn() {
        LoopFixture f = lackingAllSchemas(ErrorMode.DEFAULT);
        flush(f, 3);
        f.produce(P0, 5);
        flush(f, 3);
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(200);

        f.decoder.isUnknown = _ -> false;
        flush(f, 2);
        world.store().assertOnce(5);
    }
}
