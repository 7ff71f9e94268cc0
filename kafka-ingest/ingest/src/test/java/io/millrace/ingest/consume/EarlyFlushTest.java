package io.millrace.ingest.consume;

import static io.millrace.ingest.consume.LoopFixture.P0;
import static io.millrace.ingest.consume.LoopFixture.P1;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.block.BlockLimits;
import io.millrace.ingest.block.FlushDelay;
import io.millrace.ingest.budget.CommitBudget;
import io.millrace.ingest.consume.LoopFixture.World;
import io.millrace.ingest.settings.ErrorMode;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When blocks are closed before they are full or due, in simulated time. */
final class EarlyFlushTest {
    private static final BlockLimits LIMITS = new BlockLimits(1000, 1 << 20, FlushDelay.LONGEST);
    private static final long SECOND_NS = 1_000_000_000;

    private static LoopFixture reading(World world, long skipBroken) {
        LoopFixture f = new LoopFixture(world, "node1", LIMITS, ErrorMode.DEFAULT, skipBroken, ResetPolicy.EARLIEST,
                new Random(1));
        f.source.assign(List.of(P0, P1));
        f.steps(3);
        return f;
    }

    private static LoopFixture adapting() {
        return reading(new World().flushingEarly(50), 0);
    }

    /** Sends one message, and returns the milliseconds until it is committed. */
    private static long delayMs(LoopFixture f) {
        int before = f.world.store().rowCount();
        long startNs = f.world.ticker().nanoTime();
        f.produce(P0, 1);
        while (f.world.store().rowCount() == before) {
            f.loop.step();
        }
        return (f.world.ticker().nanoTime() - startNs) / 1_000_000;
    }

    @Test
    void aQuietTableFlushesAtOnceAndABusyOneFiveTimesASecond() {
        LoopFixture f = adapting();
        assertThat(List.of(delayMs(f), delayMs(f), delayMs(f))).containsExactly(0L, 200L, 200L);
        assertThat(f.log.status().stateReason()).isEmpty();
    }

    @Test
    void aTableWithAnIntervalKeepsIt() {
        LoopFixture f = reading(new World(), 0);
        var _ = delayMs(f);
        assertThat(delayMs(f)).isEqualTo(7500);
    }

    @Test
    void aBacklogFillsWholeBlocksAndOnlyItsEndIsFlushedEarly() {
        LoopFixture f = adapting();
        f.produce(P0, 5250);
        f.produce(P1, 50);
        long startNs = f.world.ticker().nanoTime();
        while (f.world.store().rowCount() < 5300) {
            f.world.ticker().advance(Duration.ofMillis(50));
            f.loop.step();
        }
        assertThat(f.world.store().blocks()).extracting(Block::rowCount)
                .containsExactly(1000, 1000, 1000, 1000, 1000, 300);
        assertThat(f.world.ticker().nanoTime() - startNs).isLessThan(4 * SECOND_NS);
    }

    @Test
    void itBacksOffWhileATargetIsBehindAndSaysSo() {
        LoopFixture f = adapting();
        f.sink.flushDelay = FlushDelay.ofQueue(125, 200, "the merges of db.t are behind");
        assertThat(List.of(delayMs(f), delayMs(f))).containsExactly(0L, 3750L);
        assertThat(f.log.status().stateReason())
                .isEqualTo("flushes only every 3.8 s, because the merges of db.t are behind");

        f.sink.flushDelay = FlushDelay.NONE;
        assertThat(delayMs(f)).isEqualTo(200);
    }

    @Test
    void itBacksOffAfterThreeSlowCommitsInARow() {
        LoopFixture f = adapting();
        f.sink.beforeCommit = _ -> f.world.ticker().advance(Duration.ofMillis(400));
        assertThat(List.of(delayMs(f), delayMs(f), delayMs(f), delayMs(f))).containsExactly(400L, 400L, 400L, 2000L);
        assertThat(f.log.status().stateReason()).endsWith("2.0 s, because ZooKeeper or a quorum is slow");
    }

    @Test
    void aWaitingQueryCutsTheBlockOfAnyTableOnceItHasTheAwaitedOffsets() {
        LoopFixture f = reading(new World(), 0);
        f.produce(P0, 250);
        f.awaited.add(Map.of(P0, 250L, new TopicPartition("elsewhere", 0), 5L), f.world.ticker().nanoTime());
        f.steps(3);
        assertThat(f.world.store().blocks()).extracting(Block::rowCount).containsExactly(250);

        f.produce(P0, 1);
        f.steps(3);
        assertThat(f.world.store().rowCount()).isEqualTo(250);
    }

    @Test
    void aRefreshOfAStoppedTableHasAWholeInterval() {
        LoopFixture f = adapting();
        f.pauses.give(ConsumerCommand.STOP);
        f.steps(2);
        f.pauses.give(ConsumerCommand.REFRESH);
        assertThat(delayMs(f)).isBetween(7000L, 7500L);
    }

    @Test
    void aBlockThatDecidesTheTypeOfANewColumnIsNotFlushedEarly() {
        LoopFixture f = adapting();
        assertThat(delayMs(f)).isZero();
        f.unknown.note(null, new byte[] {'x'}, new byte[] {'1'}, 0, 1);
        assertThat(delayMs(f)).isEqualTo(7500);
        assertThat(delayMs(f)).isEqualTo(200);
    }

    @Test
    void smallBlocksSkipNoMoreBrokenMessagesThanOneWholeBlock() {
        LoopFixture f = reading(new World().flushingEarly(50), 2);
        long startNs = f.world.ticker().nanoTime();
        for (int i = 0; i < 3; i++) {
            f.world.kafka().append(P0, "{broken");
            f.produce(P0, 1);
            f.steps(2);
        }
        assertThat(f.world.store().blocks()).hasSize(2);
        assertThat(f.ledger(P0).counters().skipped()).isEqualTo(2);
        while (f.world.store().rowCount() < 3) {
            f.loop.step();
        }
        assertThat(f.world.ticker().nanoTime() - startNs).isBetween(FlushDelay.LONGEST.toNanos(), 20 * SECOND_NS);
    }

    /** A consumer that has caught up, with no more than its decisions. */
    private static final class Pipeline {
        final EarlyFlush early;
        final List<Long> waitsMs = new ArrayList<>();
        long openedMs;
        long oldestMs = -1;

        Pipeline(CommitBudget budget) {
            early = new EarlyFlush(
                    new BlockRules("t", null, null, null, 0, LIMITS, LIMITS, null, null, Optional.of(budget)),
                    new Assignment(null, null, null, null), new AwaitedOffsets(), 0);
        }

        void step(long nowMs, boolean hasMessage) {
            oldestMs = oldestMs < 0 && hasMessage ? nowMs : oldestMs;
            boolean isDue = nowMs - openedMs >= LIMITS.maxAge().toMillis();
            if (oldestMs >= 0 && (isDue || early.isDue(nowMs * 1_000_000))) {
                early.blockClosed(nowMs * 1_000_000);
                waitsMs.add(nowMs - oldestMs);
                oldestMs = -1;
                openedMs = nowMs;
            } else if (isDue) {
                openedMs = nowMs;
            }
        }
    }

    /** With 1,000 pipelines and a budget of 50, the flush interval alone needs 133 commits a second, as it did before early flushes. */
    @ParameterizedTest
    @CsvSource({"200, 50, 50", "1000, 200, 200", "1000, 50, 134"})
    void pipelinesWithAMessageASecondShareTheBudgetEquallyAndNoneWaitsLongerThanTheInterval(int count, int budget,
            int mostPerSecond) {
        CommitBudget shared = new CommitBudget(budget);
        List<Pipeline> busy = Stream.generate(() -> new Pipeline(shared)).limit(count).toList();
        Pipeline quiet = new Pipeline(shared);
        for (long nowMs = 0; nowMs < 210_000; nowMs += 20) {
            for (int i = 0; i < count; i++) {
                if (nowMs == 60_000) {
                    busy.get(i).waitsMs.clear();
                }
                busy.get(i).step(nowMs, (nowMs / 20 + i) % 50 == 0);
            }
            quiet.step(nowMs, nowMs % 30_000 == 20_000);
        }
        IntSummaryStatistics commits = busy.stream().mapToInt(each -> each.waitsMs.size()).summaryStatistics();
        assertThat(commits.getSum() / 150.0).isBetween(mostPerSecond * 0.9, mostPerSecond * 1.01);
        assertThat(commits.getMax() - commits.getMin()).isLessThanOrEqualTo(2);
        assertThat(busy).allSatisfy(each -> assertThat(each.waitsMs).allMatch(ms -> ms <= 7500));
        assertThat(quiet.waitsMs).hasSize(7).containsOnly(0L);
    }
}
