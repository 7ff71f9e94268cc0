package io.millrace.ingest.consume;

import static io.millrace.ingest.consume.LoopFixture.P0;
import static io.millrace.ingest.consume.LoopFixture.P1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.ingest.block.BlockLimits;
import io.millrace.ingest.consume.LoopFixture.World;
import io.millrace.ingest.seek.SeekCommand;
import io.millrace.ingest.seek.SeekTarget;
import io.millrace.ingest.seek.TableSeek;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands and seeks, as one consumer follows them. */
final class ConsumerControlTest {
    private final World world = new World();
    private final LoopFixture f = LoopFixture.withLimits(world, new BlockLimits(10, 1 << 20, Duration.ofSeconds(7)));
    private final LoopFixture other = LoopFixture.of(world, "node2");

    private List<TableSeek.Moved> seek(OptionalInt partition, SeekTarget target) {
        return new TableSeek(other.ledgers, "group", world.kafka(), new FakeLogProbe(world.kafka()),
                InstantSource.fixed(Instant.EPOCH))
                .run(List.of(LoopFixture.TOPIC), new SeekCommand(Optional.empty(), partition, target));
    }

    private TableSeek.Moved seekFirstTo(long offset) {
        return seek(OptionalInt.of(0), new SeekTarget.At(offset)).getFirst();
    }

    private void read(int messages) {
        f.source.assign(List.of(P0, P1));
        f.produce(P0, messages);
        f.steps(3);
    }

    private void give(ConsumerCommand command) {
        f.pauses.give(command);
        f.flush();
    }

    @Test
    void stopDropsTheOpenBlockAndStartReadsItAgain() {
        read(4);
        give(ConsumerCommand.STOP);
        assertThat(world.store().rowCount()).isZero();
        give(ConsumerCommand.START);
        world.store().assertOnce(4);
    }

    @Test
    void pauseIsCompleteWhenTheOpenBlockIsCommitted() {
        read(4);
        f.isByHand = true;
        f.pauses.give(ConsumerCommand.PAUSE);
        f.produce(P0, 1);
        f.steps(2);
        assertThat(f.pauses.isHalting()).isTrue();
        f.commitOne();
        f.steps(1);
        assertThat(f.pauses.isHalting()).isFalse();
        world.store().assertOnce(4);
    }

    @Test
    void refreshReadsOneBlockOfAStoppedTable() {
        give(ConsumerCommand.STOP);
        read(14);
        give(ConsumerCommand.REFRESH);
        world.store().assertOnce(10);
        give(ConsumerCommand.REFRESH);
        world.store().assertOnce(14);
        give(ConsumerCommand.REFRESH);
        f.produce(P0, 1);
        f.flush();
        world.store().assertOnce(14);
    }

    @Test
    void anIdleConsumerFollowsASeekFromAnotherNode() {
        read(10);
        assertThat(seekFirstTo(7).previousOffset()).hasValue(10);
        f.flush();
        assertThat(f.ledger(P0).counters()).isEqualTo(new Counters(13, 13, 0, 0, 0, 0));
    }

    @Test
    void aSeekFencesTheBlockInFlight() {
        f.isByHand = true;
        f.produce(P1, 2);
        read(8);
        seekFirstTo(5);
        f.isByHand = false;
        f.commitOne();
        f.flush();
        world.store().assertOnce(5);
        assertThat(f.ledger(P0).counters()).isEqualTo(new Counters(8, 3, 0, 0, 0, 5));
    }

    @Test
    void aSeekPassesABrokenMessageWhileTheTableIsStopped() {
        world.kafka().append(P0, "broken");
        read(2);
        give(ConsumerCommand.STOP);
        seekFirstTo(1);
        f.flush();
        assertThat(world.store().rowCount()).isZero();
        give(ConsumerCommand.START);
        world.store().assertOnce(2);
    }

    @Test
    void aSeekBeforeTheFirstConsumerWinsOverTheGroupsOffset() {
        f.produce(P0, 5);
        world.kafka().committed.put(P0, new OffsetAndMetadata(1));
        assertThat(seek(OptionalInt.empty(), SeekTarget.Edge.LATEST)).extracting(TableSeek.Moved::nextOffset)
                .containsExactly(5L, 0L);
        read(1);
        f.flush();
        assertThat(world.store().offsets()).containsOnlyKeys("events-0@5");
    }

    @Test
    void aSeekInARecreatedTopicCountsNoGap() {
        read(10);
        world.kafka().recreate("id-2");
        f.produce(P0, 13);
        assertThat(seekFirstTo(12).previousOffset()).isEmpty();
        assertThat(f.ledger(P0).counters().gap()).isZero();
        world.kafka().answers.add("id-1");
        assertThatThrownBy(() -> seekFirstTo(0)).hasMessageContaining("outdated id")
                .hasMessageContaining("Nothing was moved");
    }

    @Test
    void aSeekThatDoesNotFitMovesNothing() {
        read(10);
        LedgerState before = f.ledger(P0);
        assertThatThrownBy(() -> seekFirstTo(11)).hasMessageContaining("from 0 to 10");
        assertThatThrownBy(() -> seek(OptionalInt.empty(), new SeekTarget.At(0))).hasMessageContaining("covers 2");
        assertThatThrownBy(() -> seek(OptionalInt.of(2), SeekTarget.Edge.LATEST))
                .hasMessageContaining("no partition 2");
        assertThat(f.ledger(P0)).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void theSeeksAloneDecideHowOftenAMessageIsStored(long seed) {
        Random random = new Random(seed);
        List<ConsumerCommand> commands = List.of(ConsumerCommand.values());
        List<MultiFault> faults = List.of(MultiFault.NOT_SENT, MultiFault.LOST_BEFORE_APPLY,
                MultiFault.LOST_AFTER_APPLY, MultiFault.DELAYED);
        read(1);
        for (LoopFixture node : List.of(f, other)) {
            node.znodes.injectFaults(
                    _ -> random.nextInt(5) == 0 ? faults.get(random.nextInt(faults.size())) : MultiFault.NONE);
        }
        f.isByHand = true;
        Map<String, Integer> expected = new HashMap<>();
        long from = 0;
        int seeks = 0;
        for (int round = 0; round < 600; round++) {
            f.produce(random.nextBoolean() ? P0 : P1, random.nextInt(2));
            switch (random.nextInt(20)) {
                case 0 -> {
                    TableSeek.Moved moved = seekFirstTo(random.nextLong(world.kafka().end(P0)));
                    expect(expected, P0, from, moved.previousOffset().orElseThrow());
                    from = moved.nextOffset();
                    seeks++;
                }
                case 1, 2 -> f.pauses.give(commands.get(random.nextInt(commands.size())));
                case 3 -> world.zooKeeper().deliverDelayed();
                case 4, 5, 6, 7, 8 -> commitAll();
                default -> f.steps(1);
            }
        }
        f.isByHand = false;
        commitAll();
        for (int calm = 0; calm < 10; calm++) {
            give(ConsumerCommand.START);
        }
        expect(expected, P0, from, world.kafka().end(P0));
        expect(expected, P1, 0, world.kafka().end(P1));
        assertThat(world.store().offsets()).isEqualTo(expected);
        assertThat(f.ledger(P0).gaps()).hasSize(seeks);
    }

    private void commitAll() {
        while (!f.commits.isEmpty()) {
            f.commitOne();
        }
    }

    private static void expect(Map<String, Integer> expected, TopicPartition partition, long from, long endExclusive) {
        LongStream.range(from, endExclusive)
                .forEach(offset -> expected.merge(partition + "@" + offset, 1, Integer::sum));
    }
}
