package io.millrace.ingest.consume;

import static io.millrace.ingest.consume.LoopFixture.P0;
import static io.millrace.ingest.consume.LoopFixture.P1;
import static io.millrace.ingest.consume.LoopFixture.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.ingest.block.BlockLimits;
import io.millrace.ingest.consume.LoopFixture.World;
import io.millrace.ingest.fetch.LogBounds;
import io.millrace.ingest.settings.ErrorMode;
import io.millrace.ingest.source.LeaderLog;
import io.millrace.ingest.source.TopicIds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where a consumer reads: at its first start, after a seek, and when the log has changed. */
final class ConsumerPositionTest {
    private final World world = new World();

    @Test
    void whereANewGroupStarts() {
        LoopFixture f = new LoopFixture(world, "node1", new BlockLimits(1000, 1 << 20, Duration.ofSeconds(7)),
                ErrorMode.DEFAULT, 0, ResetPolicy.LATEST, new Random(1));
        f.produce(P0, 5);
        f.produce(P1, 5);
        world.kafka().committed.put(P1, new OffsetAndMetadata(2, ""));
        f.source.assign(List.of(P0, P1));
        f.flush();
        f.produce(P0, 1);
        f.flush();
        assertThat(world.store().offsets().keySet()).containsExactly("events-0@5", "events-1@2", "events-1@3",
                "events-1@4");
        assertThat(world.kafka().committed.get(P1).metadata()).isEqualTo("millrace;epoch=1");
    }

    @ParameterizedTest
    @CsvSource({"true, 2", "false, 1"})
    void anOffsetWithoutMetadataIsAResetOnlyOnBrokersThatKeepMetadata(boolean keepsMetadata, int timesRead) {
        world.kafka().keepsMetadata = keepsMetadata;
        LoopFixture first = LoopFixture.of(world, "node1");
        first.source.assign(List.of(P0));
        first.produce(P0, 5);
        first.flush();
        world.kafka().committed.put(P0, new OffsetAndMetadata(3)); // a reset, or a commit of ours that lags

        LoopFixture next = LoopFixture.of(world, "node2");
        next.source.assign(List.of(P0));
        next.flush();

        assertThat(world.store().offsets()).containsEntry("events-0@2", 1).containsEntry("events-0@4", timesRead);
        assertThat(next.exceptions()).contains(keepsMetadata ? "GROUP_RESET" : "keep no metadata");
    }

    @Test
    void aTopicPartitionThatWasMovedBackIsReadIntoTheOpenBlockFromThere() {
        LoopFixture f = LoopFixture.of(world, "node1");
        f.source.assign(List.of(P0));
        f.produce(P0, 1);
        f.flush();
        // Delivered again: it enters the open block and adds nothing.
        f.source.seek(P0, new OffsetAndMetadata(0));
        f.steps(1);
        f.seeks.ask(P0, 0);
        f.flush();
        assertThat(world.store().offsets()).containsEntry("events-0@0", 2);
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(1);
    }

    @Test
    void aTruncatedLogIsReadFromWhereItEndsNow() {
        LoopFixture f = LoopFixture.of(world, "node1");
        f.ledgers.takeOwnership(new LedgerKey("group", TOPIC, 0), "before", "id-1", 9);
        f.produce(P0, 5);
        f.source.assign(List.of(P0));
        f.flush();
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(5);
        assertThat(f.ledger(P0).gaps()).singleElement()
                .satisfies(gap -> assertThat(gap.reason())
                        .isEqualTo("LOG_TRUNCATED: offsets [5, 9) were consumed and have been lost by the broker"));
        f.produce(P0, 1);
        f.flush();
        assertThat(world.store().offsets().keySet()).containsExactly("events-0@5");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void aLogThatWasTruncatedAndHasGrownAgainIsReadFromWhereItDiverged(long divergentOffset) {
        LoopFixture f = LoopFixture.of(world, "node1");
        f.source.assign(List.of(P0));
        f.produce(P0, 5);
        f.flush();
        f.produce(P0, 3);
        f.source.failures
                .add(new LogTruncationException(Map.of(P0, 5L), Map.of(P0, new OffsetAndMetadata(divergentOffset))));
        f.flush();

        assertThat(f.ledger(P0).gaps()).singleElement()
                .satisfies(gap -> assertThat(gap.reason())
                        .startsWith("LOG_TRUNCATED: offsets [" + divergentOffset + ", 5)"));
        assertThat(world.store().rowCount()).isEqualTo(5 + 8 - divergentOffset);
    }

    private LoopFixture withPolicy(ResetPolicy policy) {
        return new LoopFixture(world, "node1", new BlockLimits(1000, 1 << 20, Duration.ofSeconds(7)), ErrorMode.DEFAULT,
                0, policy, new Random(1));
    }

    @Test
    void aPolicyThatChoosesNoOffsetStopsAtAGapAndWithoutAPosition() {
        LoopFixture f = withPolicy(ResetPolicy.FAIL);
        f.ledgers.takeOwnership(new LedgerKey("group", TOPIC, 0), "before", "id-1", 2);
        f.produce(P0, 9);
        f.produce(P1, 9);
        world.kafka().deleteBefore(P0, 5);
        f.source.assign(List.of(P0, P1));
        f.flush();

        assertThat(List.of(f.phase(P0), f.phase(P1))).containsOnly(PartitionPhase.OFFSET_LOST);
        assertThat(f.exceptions()).contains("does not allow skipping it", "does not allow choosing one");
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(2);
        assertThat(world.store().rowCount()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"EARLIEST, 5", "LATEST, 9"})
    void theOffsetsThatAGapPassesOverAreReportedAsLost(ResetPolicy policy, long resumedAt) {
        LoopFixture f = withPolicy(policy);
        f.ledgers.takeOwnership(new LedgerKey("group", TOPIC, 0), "before", "id-1", 2);
        f.produce(P0, 9);
        world.kafka().deleteBefore(P0, 5);
        f.source.assign(List.of(P0));
        f.flush();

        assertThat(f.log.status().counts().offsetsLost()).isEqualTo(resumedAt - 2);
        assertThat(f.exceptions()).contains("OFFSET_GAP: offsets [2, 5)");
        assertThat(world.store().rowCount()).isEqualTo(9 - resumedAt);
    }

    @ParameterizedTest
    @CsvSource({"LATEST, id-2, 4", "FAIL, id-1, 2"})
    void thePolicyForGapsDecidesWhereARecreatedTopicIsRead(ResetPolicy policy, String topicId, long nextOffset) {
        LoopFixture f = withPolicy(policy);
        f.ledgers.takeOwnership(new LedgerKey("group", TOPIC, 0), "before", "id-1", 2);
        world.kafka().recreate("id-2");
        f.produce(P0, 4);
        f.source.assign(List.of(P0));
        f.flush();

        assertThat(f.phase(P0))
                .isEqualTo(policy == ResetPolicy.FAIL ? PartitionPhase.OFFSET_LOST : PartitionPhase.RUNNING);
        assertThat(f.ledger(P0).topicId()).isEqualTo(topicId);
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(nextOffset);
        assertThat(world.store().rowCount()).isZero();
    }

    /** Else the next owner would take the old offset for a reset, and read the messages since then again. */
    @Test
    void theOffsetOfAnotherToolIsMarkedAsOursBeforeAnyMessageIsRead() {
        LoopFixture f = LoopFixture.of(world, "node1");
        f.produce(P0, 2);
        world.kafka().committed.put(P0, new OffsetAndMetadata(2, "another tool"));
        f.source.assign(List.of(P0));
        f.steps(2);

        assertThat(world.kafka().committed.get(P0)).isEqualTo(new OffsetAndMetadata(2, "millrace;epoch=1"));
    }

    /** The consumer's own client knows only a leader with two of the five messages that were read. */
    private LoopFixture misled(AtomicReference<LeaderLog> surveyed) {
        LoopFixture f = new LoopFixture(world, "node1", new BlockLimits(1000, 1 << 20, Duration.ofSeconds(7)),
                ErrorMode.DEFAULT, 0,
                ResetPolicy.EARLIEST, new Random(1), new TopicIds() {
                    @Override
                    public Optional<String> lookup(String topic) {
                        return world.kafka().lookup(topic);
                    }

                    @Override
                    public Optional<LeaderLog> lookupLog(TopicPartition partition) {
                        return Optional.of(surveyed.get());
                    }
                });
        LedgerKey key = new LedgerKey("group", TOPIC, 0);
        var taken = f.ledgers.takeOwnership(key, "before", "id-1", 0);
        f.ledgers.replace(key, taken.version(), taken.value().advanced("read", 5, 3, new Counters(5, 5, 0, 0, 0, 0)));
        f.produce(P0, 2);
        f.source.assign(List.of(P0));
        f.flush();
        return f;
    }

    @Test
    void theLedgerStaysIfANewerLeaderHasItsOffset() {
        LoopFixture f = misled(new AtomicReference<>(new LeaderLog(new LogBounds(0, 5), 3, true)));
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(5);
    }

    @Test
    void theLedgerGoesBackForALeaderOfAnOlderEpochOnlyWhenAllReplicasAgree() {
        var surveyed = new AtomicReference<>(new LeaderLog(new LogBounds(0, 2), 2, false));
        LoopFixture f = misled(surveyed);
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(5);
        assertThat(f.ledger(P0).gaps()).isEmpty();
        assertThat(f.exceptions()).contains("may have been replaced");
        surveyed.set(new LeaderLog(new LogBounds(0, 2), 2, true)); // the whole cluster was restored from a copy
        for (int i = 0; i < 5; i++) {
            f.flush();
        }
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(2);
    }

    @Test
    void anEpochThatNoBrokerKnowsDoesNotHoldReadingUpForEver() {
        LoopFixture f = LoopFixture.of(world, "node1");
        f.source.assign(List.of(P0));
        f.produce(P0, 3);
        f.flush();
        f.source.revoke(List.of(P0));
        f.steps(1);
        world.kafka().forgottenEpochs.add(f.ledger(P0).leaderEpoch());
        f.source.assign(List.of(P0));
        f.produce(P0, 2);
        f.flush();
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(5);
        assertThat(f.ledger(P0).counters()).isEqualTo(new Counters(5, 5, 0, 0, 0, 0));
        assertThat(f.ledger(P0).gaps()).singleElement()
                .satisfies(gap -> assertThat(gap.reason()).isEqualTo(
                        "EPOCH_UNKNOWN: no broker knows leader epoch 0 of the message before offset 3;"
                                + " cannot verify that message, so reading continues by offset only"));
        world.store().assertOnce(5);
    }

    @Test
    void aGapWaitsForWhatWasReadBeforeIt() {
        LoopFixture f = LoopFixture.of(world, "node1");
        f.source.maxPerPartition = 5;
        f.source.assign(List.of(P0));
        f.produce(P0, 5);
        f.steps(2);
        f.produce(P0, 10);
        world.kafka().deleteBefore(P0, 10);
        f.flush();
        f.flush();
        assertThat(f.ledger(P0).counters()).isEqualTo(new Counters(15, 10, 0, 0, 0, 5));
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(15);
        assertThat(f.ledger(P0).gaps()).singleElement()
                .satisfies(gap -> assertThat(gap.firstOffset()).isEqualTo(5));
    }
}
