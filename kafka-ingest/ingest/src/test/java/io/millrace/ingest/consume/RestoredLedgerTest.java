package io.millrace.ingest.consume;

import static io.millrace.ingest.consume.LoopFixture.P0;
import static io.millrace.ingest.consume.LoopFixture.P1;
import static io.millrace.ingest.consume.LoopFixture.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.GroupRestore;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.ingest.block.BlockLimits;
import io.millrace.ingest.consume.LoopFixture.World;
import io.millrace.ingest.seek.SeekCommand;
import io.millrace.ingest.seek.SeekTarget;
import io.millrace.ingest.seek.TableSeek;
import io.millrace.ingest.settings.ErrorMode;
import io.millrace.ingest.source.TopicIds;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a consumer does with the ledgers that a restore has set. */
final class RestoredLedgerTest {
    private static final LedgerKey FIRST = new LedgerKey("group", TOPIC, 0);
    private static final LedgerState AT_THREE = new LedgerState("id-1", 3, -1, LedgerState.RESTORE, 1,
            new Counters(3, 3, 0, 0, 0, 0), List.of(), "saved");
    private static final LedgerState UNSTARTED = new LedgerState(TopicIds.UNTOLD, 0, -1, LedgerState.UNSTARTED, 1,
            Counters.ZERO, List.of(), "saved");
    private static final long ROOMY = 1 << 20;

    private final World world = new World();
    private final LoopFixture restorer = LoopFixture.of(world, "node2");

    private LoopFixture consumer(ResetPolicy policy) {
        return new LoopFixture(world, "node1", new BlockLimits(10, 1 << 20, Duration.ofSeconds(7)), ErrorMode.DEFAULT,
                0, policy, new Random(1));
    }

    /** Nobody finishes it, as after a crash. The cut is older than every message. */
    private void restore(Map<LedgerKey, LedgerState> ledgers, long roomBytes) {
        restorer.znodes.multi(restorer.ledgers.restores()
                .ops(List.of(new GroupRestore("group", List.of("^eve"), Instant.EPOCH, ledgers)), roomBytes));
    }

    private LedgerState readToEnd(LoopFixture consumer) {
        consumer.source.assign(List.of(P0, P1));
        consumer.flush();
        return consumer.ledger(P0);
    }

    @ParameterizedTest
    @CsvSource({"'', 1000000", "millrace;epoch=9, 1000000", "'', 0", "millrace;epoch=9, 0"})
    void theGroupsOffsetNeverOverridesARestoredLedger(String metadata, long roomBytes) {
        restorer.produce(P0, 8);
        world.kafka().committed.put(P0, new OffsetAndMetadata(7, metadata));
        restore(Map.of(FIRST, AT_THREE), roomBytes);

        LedgerState after = readToEnd(consumer(ResetPolicy.EARLIEST));

        assertThat(after.counters()).isEqualTo(new Counters(8, 8, 0, 0, 0, 0));
        assertThat(world.store().rowCount()).isEqualTo(5);
    }

    @Test
    void theGroupsOffsetDoesNotOverrideARestoredLedgerForItsSecondOwnerEither() {
        restorer.produce(P0, 3);
        world.kafka().committed.put(P0, new OffsetAndMetadata(1, "another tool"));
        restore(Map.of(FIRST, AT_THREE), ROOMY);
        readToEnd(consumer(ResetPolicy.EARLIEST)); // it finds no message, so it commits nothing

        assertThat(readToEnd(LoopFixture.of(world, "node3")).gaps()).isEmpty();
        assertThat(world.store().rowCount()).isZero();
    }

    @Test
    void aRestoreOfAnotherTopicLeavesTheGroupsOffsetInForce() {
        restorer.produce(P0, 8);
        world.kafka().committed.put(P0, new OffsetAndMetadata(7, "millrace;epoch=9"));
        restorer.znodes.multi(restorer.ledgers.restores()
                .ops(List.of(new GroupRestore("group", List.of("other"), Instant.EPOCH, Map.of())), ROOMY));
        readToEnd(consumer(ResetPolicy.EARLIEST));

        assertThat(world.store().offsets().keySet()).containsExactly("events-0@7");
    }

    @Test
    void aBlockFromBeforeIsFencedAndItsOwnerGoesOnFromTheCut() {
        LoopFixture owner = consumer(ResetPolicy.EARLIEST);
        owner.produce(P0, 6);
        long epoch = readToEnd(owner).epoch();
        owner.isByHand = true;
        owner.produce(P0, 10);
        owner.steps(5);
        assertThat(owner.pipeline.isBusy()).isTrue();

        restore(Map.of(FIRST, AT_THREE), ROOMY);
        while (!owner.commits.isEmpty()) {
            owner.commitOne();
        }

        assertThat(owner.ledger(P0).nextOffset()).isEqualTo(3);
        assertThat(owner.ledger(P0).epoch()).isEqualTo(epoch + 1);
        assertThat(world.store().rowCount()).isEqualTo(6);
        owner.isByHand = false;
        owner.flush();
        owner.flush();
        assertThat(owner.ledger(P0).counters()).isEqualTo(new Counters(16, 16, 0, 0, 0, 0));
        assertThat(world.store().rowCount()).isEqualTo(6 + 13);
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 0", "false, 1"})
    void aNodeThatLacksTheRestoredTablesCommitsNothing(boolean hasLedger, int lag) {
        LoopFixture behind = consumer(ResetPolicy.EARLIEST);
        behind.produce(P0, 8);
        behind.hasAllStatements = false;
        behind.znodes.lagBehind(lag);
        restore(hasLedger ? Map.of(FIRST, AT_THREE) : Map.of(), ROOMY);

        behind.source.assign(List.of(P0));
        behind.flush();
        behind.flush();
        assertThat(world.store().rowCount()).isZero();
        assertThat(behind.exceptions()).contains("has not reached the end of the DDL log");

        behind.hasAllStatements = true;
        IntStream.range(0, 5).forEach(_ -> behind.flush());
        assertThat(behind.ledger(P0).counters()).isEqualTo(new Counters(8, 8, 0, 0, 0, 0));
    }

    @Test
    void aRestoreBetweenTheReadingAndTheTakingIsNotTakenForAReset() {
        LoopFixture late = consumer(ResetPolicy.EARLIEST);
        late.produce(P0, 8);
        world.kafka().committed.put(P0, new OffsetAndMetadata(7));
        var _ = restorer.ledgers.takeOwnership(FIRST, "gone", "id-1", 5);
        late.znodes.lagBehind(1); // it reads the ledger of before the restore
        restore(Map.of(FIRST, AT_THREE), ROOMY);

        late.source.assign(List.of(P0));
        late.flush();
        late.flush();

        assertThat(late.exceptions()).contains("was restored while it was taken");
        assertThat(late.ledger(P0).counters()).isEqualTo(new Counters(8, 8, 0, 0, 0, 0));
    }

    @ParameterizedTest
    @CsvSource({"EARLIEST, true", "EARLIEST, false", "LATEST, true", "LATEST, false"})
    void aTopicPartitionWithoutAPositionStartsWhereItWouldHaveAtTheCut(ResetPolicy policy, boolean hasLedgerSince) {
        restorer.produce(P0, 8);
        world.kafka().committed.put(P0, new OffsetAndMetadata(7, StartPosition.metadata(4)));
        restore(hasLedgerSince ? Map.of(FIRST, UNSTARTED) : Map.of(), ROOMY);

        LedgerState after = readToEnd(consumer(policy));

        assertThat(after.counters()).isEqualTo(new Counters(8, 8, 0, 0, 0, 0));
        assertThat(after.topicId()).isEqualTo("id-1");
    }

    @Test
    void anOffsetThatMillraceNeverTouchedStillSaysWhereToStart() {
        restorer.produce(P0, 8);
        world.kafka().committed.put(P0, new OffsetAndMetadata(6));
        restore(Map.of(), ROOMY);

        assertThat(readToEnd(consumer(ResetPolicy.EARLIEST)).counters().inserted()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, ROOMY})
    void withoutAPolicyItWaitsForASeekWhichCountsNoGap(long roomBytes) {
        LoopFixture waiting = consumer(ResetPolicy.FAIL);
        waiting.produce(P0, 8);
        restore(Map.of(FIRST, UNSTARTED), roomBytes);
        waiting.source.assign(List.of(P0));
        waiting.steps(2);
        assertThat(waiting.phase(P0)).isEqualTo(PartitionPhase.OFFSET_LOST);

        assertThat(new TableSeek(restorer.ledgers, "group", world.kafka(), new FakeLogProbe(world.kafka()),
                InstantSource.fixed(Instant.EPOCH))
                .run(List.of(TOPIC), new SeekCommand(Optional.empty(), OptionalInt.of(0), new SeekTarget.At(5))))
                .containsExactly(new TableSeek.Moved(TOPIC, 0, OptionalLong.empty(), 5));
        waiting.flush();

        assertThat(waiting.ledger(P0).counters()).isEqualTo(new Counters(3, 3, 0, 0, 0, 0));
    }

    @Test
    void aTopicThatWasRecreatedSinceIsReadFromItsBeginningAgain() {
        LoopFixture owner = consumer(ResetPolicy.EARLIEST);
        world.kafka().recreate("id-2");
        owner.produce(P0, 6);
        readToEnd(owner);

        restore(Map.of(FIRST, AT_THREE), ROOMY);
        owner.flush();

        assertThat(owner.ledger(P0).topicId()).isEqualTo("id-2");
        assertThat(owner.ledger(P0).counters().inserted()).isEqualTo(3 + 6);
    }
}
