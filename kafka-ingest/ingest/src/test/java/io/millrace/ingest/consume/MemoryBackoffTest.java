package io.millrace.ingest.consume;

import static io.millrace.ingest.consume.LoopFixture.P0;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.ingest.block.BlockLimits;
import io.millrace.ingest.budget.IngestBudget;
import io.millrace.ingest.consume.LoopFixture.World;
import io.millrace.values.allowance.MemoryBudget;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tables that would each take the whole budget, stepped in turns. Each has its own topic and store. */
final class MemoryBackoffTest {
    private static final int LIMIT_BYTES = 1 << 20;
    private static final int MESSAGES = 3000;

    private final FakeTicker ticker = new FakeTicker();
    /** Time stands still for the budget, so it never loses its patience. */
    private final IngestBudget budget = new IngestBudget(LIMIT_BYTES, LIMIT_BYTES, new MemoryBudget(0),
            new FakeTicker());
    private long peakBytes;

    private List<LoopFixture> tables(int count) {
        return Stream.generate(() -> {
            LoopFixture table = LoopFixture.withLimits(new World(ticker, budget),
                    new BlockLimits(1_000_000, 32 << 20, Duration.ofMinutes(10)));
            table.produce(P0, MESSAGES);
            table.source.assign(List.of(P0));
            return table;
        }).limit(count).toList();
    }

    private void stepUntil(List<LoopFixture> tables, BooleanSupplier isDone) {
        for (int round = 0; !isDone.getAsBoolean(); round++) {
            assertThat(round).as("rounds").isLessThan(20_000);
            for (LoopFixture table : tables) {
                table.loop.step();
                peakBytes = Math.max(peakBytes, budget.heldBytes());
            }
        }
    }

    private static int rows(LoopFixture table) {
        return table.world.store().rowCount();
    }

    @Test
    void allAdvanceTogetherWithinTheLimitAndLeaveNothingHeld() {
        List<LoopFixture> tables = tables(20);
        stepUntil(tables,
                () -> tables.stream()
                        .anyMatch(table -> table.log.status().state() == ConsumerState.MEMORY_BOUND
                                && table.log.status().stateReason().contains("MILLRACE_HEAP")));
        stepUntil(tables, () -> tables.stream().anyMatch(table -> rows(table) == MESSAGES));
        assertThat(tables).allMatch(table -> rows(table) > 0);

        stepUntil(tables, () -> budget.heldBytes() == 0 && tables.stream().allMatch(table -> rows(table) == MESSAGES));
        tables.forEach(table -> table.world.store().assertOnce(MESSAGES));
        assertThat(peakBytes).isBetween(LIMIT_BYTES / 2L, LIMIT_BYTES * 21L / 20);
    }

    @Test
    void aMessageLargerThanTheBudgetIsRead() {
        List<LoopFixture> tables = tables(8);
        for (LoopFixture table : tables) {
            table.world.kafka().append(P0, "{\"id\":1,\"name\":\"" + "x".repeat(LIMIT_BYTES) + "\"}");
            table.produce(P0, 1);
        }
        stepUntil(tables, () -> tables.stream().allMatch(table -> rows(table) == MESSAGES + 2));
        tables.forEach(table -> table.world.store().assertOnce(MESSAGES + 2));
        assertThat(peakBytes).as("one at a time").isLessThan(5L * LIMIT_BYTES);
    }

    @Test
    void pausedAndPoisonedTablesGiveTheirMemoryBack() {
        List<LoopFixture> halted = tables(24);
        halted.subList(0, 12).forEach(table -> table.world.kafka().append(P0, "broken"));
        stepUntil(halted, () -> budget.waitingCount() > 0);
        halted.subList(12, 24).forEach(table -> table.pauses.pauseAll(true));

        LoopFixture healthy = tables(1).getFirst();
        stepUntil(Stream.concat(halted.stream(), Stream.of(healthy)).toList(), () -> rows(healthy) == MESSAGES);
        healthy.world.store().assertOnce(MESSAGES);
    }

    @Test
    void aPausedTableGivesItsMemoryBackUnasked() {
        LoopFixture table = tables(1).getFirst();
        stepUntil(List.of(table), () -> budget.heldBytes() > 0);
        table.source.slowDownAnswers(Duration.ofDays(1)); // so it holds an answer that it does not read
        table.steps(2);
        table.pauses.pauseAll(true);
        stepUntil(List.of(table), () -> budget.heldBytes() == 0);
        table.source.slowDownAnswers(Duration.ZERO);
        table.pauses.pauseAll(false);
        stepUntil(List.of(table), () -> rows(table) == MESSAGES);
        table.world.store().assertOnce(MESSAGES);
    }

    @Test
    void aTurnLastsUntilItsFirstAnswerHasCome() {
        List<LoopFixture> tables = tables(24);
        stepUntil(tables, () -> budget.waitingCount() > 0);
        tables.forEach(table -> table.source.slowDownAnswers(Duration.ofSeconds(20)));
        stepUntil(tables, () -> tables.stream().allMatch(table -> rows(table) == MESSAGES));
        tables.forEach(table -> table.world.store().assertOnce(MESSAGES));
    }

    @Test
    void aBlockThatCannotBeCommittedIsDroppedWhenOthersWait() {
        LoopFixture stuck = tables(1).getFirst();
        stuck.produce(P0, MESSAGES);
        stuck.isByHand = true;
        stuck.sink.beforeCommit = _ -> {
            throw new RetriableException("too few live replicas");
        };
        stepUntil(List.of(stuck), () -> stuck.pipeline.isBusy());
        List<LoopFixture> others = tables(8);
        List<LoopFixture> all = Stream.concat(others.stream(), Stream.of(stuck)).toList();
        int[] sleeps = {0};
        ticker.onSleep = () -> { // while the commit's thread pauses
            assertThat(sleeps[0]++).as("pauses of the commit").isLessThan(1000);
            all.forEach(table -> table.loop.step());
        };
        while (stuck.pipeline.isBusy()) {
            stuck.commitOne();
        }
        ticker.onSleep = () -> {};
        stuck.sink.beforeCommit = _ -> {};
        stuck.isByHand = false;

        stepUntil(all, () -> rows(stuck) == 2 * MESSAGES && others.stream().allMatch(table -> rows(table) == MESSAGES));
        stuck.world.store().assertOnce(2 * MESSAGES);
    }
}
