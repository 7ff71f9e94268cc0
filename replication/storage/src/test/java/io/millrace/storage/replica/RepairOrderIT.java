package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.memory.LayoutRecipe;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.merge.Mutator;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.mergescheduler.MergeLimits;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.mergescheduler.OptimizeRequest;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.partrepair.LostPartRepair;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.Columns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A repair of a part that was merged and mutated, in a table that sums its rows. */
@Timeout(120)
final class RepairOrderIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    Path dir;

    /** Each part has one row. A merge adds them up, and a mutation adds 1. */
    private record Summing(TableLayout layout, MergeSettings settings) implements MergeRecipe, Mutator {
        @Override
        public SortedRows read(VisiblePart part) {
            return new LayoutRecipe(layout, settings).read(part);
        }

        @Override
        public SortedRows read(VisiblePart part, List<Mutation> mutations) {
            return row(sum(read(part)) + mutations.size());
        }

        @Override
        public MergeRule rule() {
            return rows -> row(sum(rows));
        }

        @Override
        public Optional<MergeRule> combiningRule() {
            return Optional.of(rule());
        }

        @Override
        public Mutator mutator() {
            return this;
        }

        @Override
        public boolean changes(VisiblePart part, List<Mutation> mutations, Runnable checkpoint) {
            return true;
        }
    }

    private static SortedRows row(long value) {
        InsertRows rows = TestNode.rows(value, 1);
        return new ArrayDeque<>(List.of(new KeyedBlock(rows.block(), rows.sortKey())))::poll;
    }

    private static long sum(SortedRows rows) {
        long sum = 0;
        for (KeyedBlock block = rows.next(); block != null; block = rows.next()) {
            LongColumn values = (LongColumn) Columns.full(block.block().column(0));
            sum += IntStream.range(0, values.rowCount()).mapToLong(values::valueAt).sum();
        }
        return sum;
    }

    @ParameterizedTest
    @CsvSource({"insert insert merge mutate, 201", "insert insert mutate merge, 202",
        "insert insert merge mutate insert merge mutate, 302"})
    void givesTheRowsThatThePartHad(String history, long expected) throws IOException {
        Summing recipe = new Summing(TestNode.LAYOUT, new MergeSettings(100, 0, 0, 0, 0));
        try (TestNode node = new TestNode(new MemoryZooKeeper(InstantSource.system()), "a", dir, Failpoints.NONE);
                Merges merges = new Merges(node.context, MergeLimits.of(1, 64 << 20), new MemoryBudget(1 << 30))) {
            TableReplica replica = node.open();
            TableMerges table = merges.register(replica, () -> recipe);
            List<VisiblePart> pieces = new ArrayList<>();
            for (String step : history.split(" ", -1)) {
                switch (step) {
                    case "insert" -> pieces.add(insert(node, replica));
                    case "merge" ->
                        table.optimize(new OptimizeRequest(Optional.empty(), true, MergeRule.KEEP_ALL, TIMEOUT, false),
                                Allowance.unlimited());
                    default -> mutate(table, replica);
                }
            }
            table.repairs()
                    .merge(replica.storage().partSet().getFirst().fact(), pieces, Allowance.unlimited(), _ -> {});
            pieces.forEach(piece -> piece.stored().release());
            try (PartSnapshot repaired = replica.storage().snapshot()) {
                assertThat(repaired.parts()).extracting(part -> sum(recipe.read(part))).containsExactly(expected);
            }
            assertThat(replica.storage().prepared()).isEmpty();
        }
    }

    @Test
    void aLaterMutationThatChangesNoRowOfOnePieceStaysPending() throws IOException {
        Summing recipe = new Summing(TestNode.LAYOUT, new MergeSettings(100, 0, 0, 0, 0));
        try (TestNode node = new TestNode(new MemoryZooKeeper(InstantSource.system()), "a", dir, Failpoints.NONE);
                Merges merges = new Merges(node.context, MergeLimits.of(1, 64 << 20), new MemoryBudget(1 << 30))) {
            TableReplica replica = node.open();
            TableMerges table = merges.register(replica, () -> recipe);
            VisiblePart first = insert(node, replica);
            VisiblePart second = insert(node, replica);
            table.optimize(new OptimizeRequest(Optional.empty(), true, MergeRule.KEEP_ALL, TIMEOUT, false),
                    Allowance.unlimited());
            PartFact missing = replica.storage().partSet().getFirst().fact();
            long laterMutation = missing.mutatedUpTo() + 100;
            List<VisiblePart> pieces = List.of(first,
                    new VisiblePart(second.stored(), second.fact().advancedTo(laterMutation), second.origin(), 0));

            table.repairs().merge(missing, pieces, Allowance.unlimited(), _ -> {});

            pieces.forEach(piece -> piece.stored().release());
            assertThat(replica.storage().partSet()).extracting(part -> part.fact().mutatedUpTo())
                    .containsExactly(missing.mutatedUpTo());
        }
    }

    @Test
    void aReplicaThatIsDoneWithAMutationLeavesThePartToOneThatHasTheOldRows() throws IOException {
        Summing recipe = new Summing(TestNode.LAYOUT, new MergeSettings(100, 0, 0, 0, 0));
        MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.system());
        try (TestNode a = new TestNode(zooKeeper, "a", dir.resolve("a"), Failpoints.NONE);
                Merges merges = new Merges(a.context, MergeLimits.of(1, 64 << 20), new MemoryBudget(1 << 30))) {
            TableReplica done = a.open();
            TableMerges table = merges.register(done, () -> recipe);
            try (TestNode b = new TestNode(zooKeeper, "b", dir.resolve("b"), Failpoints.NONE)) {
                TableReplica behind = b.open();
                insert(a, done).stored().release();
                await(() -> behind.storage().rowCount() == 1);
            }
            mutate(table, done);
            await(() -> done.storage().index().mutations().all().getFirst().purgedBy().contains("a"));
            try (PartSnapshot snapshot = done.storage().snapshot()) {
                StoredPart part = snapshot.parts().getFirst().stored();
                Files.write(part.file().orElseThrow(), new byte[] {-1, -1}, StandardOpenOption.WRITE);
                assertThatThrownBy(part::verifyFile).isInstanceOf(CorruptionException.class);
            }

            try (TestNode b = new TestNode(zooKeeper, "b", dir.resolve("b"), Failpoints.NONE);
                    Merges others = new Merges(b.context,
                            new MergeLimits(1, 64 << 20, Duration.ZERO, Duration.ZERO, Duration.ZERO),
                            new MemoryBudget(1 << 30));
                    LostPartRepair _ = recovery(a, merges)) {
                TableReplica behind = b.open();
                await(() -> a.replicas.fetches()
                        .stream()
                        .anyMatch(fetch -> fetch.postponement().reason().contains("from before mutation")));
                others.register(behind, () -> recipe);
                try (LostPartRepair _ = recovery(b, others)) {
                    await(() -> done.storage().wholeRowCount().equals(Optional.of(1L)));
                }
            }
            try (PartSnapshot repaired = done.storage().snapshot()) {
                assertThat(repaired.parts()).extracting(part -> sum(recipe.read(part))).containsExactly(101L);
            }
        }
    }

    private static LostPartRepair recovery(TestNode node, Merges merges) {
        return new LostPartRepair(node.context, node.replicas, merges, (_, _, _, _) -> false, Duration.ZERO,
                Meters.NONE);
    }

    private static void await(BooleanSupplier condition) {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, TIMEOUT);
        while (!condition.getAsBoolean()) {
            assertThat(!deadline.isPassed() && deadline.sleep(Duration.ofMillis(5))).isTrue();
        }
    }

    /** Returns a reference to the new part. */
    private static VisiblePart insert(TestNode node, TableReplica replica) {
        try (PreparedParts insert = node.prepare(replica, 100, 1)) {
            assertThat(insert.commit(List.of())).isInstanceOf(CommitOutcome.Committed.class);
        }
        try (PartSnapshot all = replica.storage().snapshot()) {
            assertThat(all.parts().getLast().stored().tryRetain()).isTrue();
            return all.parts().getLast();
        }
    }

    private static void mutate(TableMerges table, TableReplica replica) {
        long id = table.mutations().submit(new MutationCommand(List.of("+1"), List.of(), 0, false, "+1"), TIMEOUT);
        await(() -> replica.storage().partSet().stream().noneMatch(part -> part.fact().mutatedUpTo() < id));
    }
}
