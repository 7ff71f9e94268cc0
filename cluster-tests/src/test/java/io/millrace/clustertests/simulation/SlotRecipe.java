package io.millrace.clustertests.simulation;

import io.millrace.coordination.log.Mutation;
import io.millrace.storage.memory.LayoutRecipe;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.merge.Mutator;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Merges a {@link ShardedTable}. A mutation's program has a character for each slot, and deletes those with an x. */
record SlotRecipe(MergeSettings settings) implements MergeRecipe, Mutator {
    static String deleting(IntPredicate slots) {
        return IntStream.range(0, ShardedTable.SLOTS)
                .mapToObj(slot -> slots.test(slot) ? "x" : "-")
                .collect(Collectors.joining());
    }

    @Override
    public TableLayout layout() {
        return Tables.SPLIT.layout();
    }

    @Override
    public MergeRule rule() {
        return MergeRule.KEEP_ALL;
    }

    @Override
    public Mutator mutator() {
        return this;
    }

    SortKey sortKey(Block block) {
        return SortKey.of(block, layout().sortingKey());
    }

    @Override
    public SortedRows read(VisiblePart part) {
        return new LayoutRecipe(layout(), settings).read(part);
    }

    @Override
    public SortedRows read(VisiblePart part, List<Mutation> mutations) {
        Block block = Rows.block(rows(part, mutations));
        return SortedRows.of(List.of(new KeyedBlock(block, sortKey(block))));
    }

    @Override
    public boolean changes(VisiblePart part, List<Mutation> mutations, Runnable checkpoint) {
        checkpoint.run();
        return rows(part, mutations).size() != part.fact().rowCount();
    }

    List<Message> rows(VisiblePart part, List<Mutation> mutations) {
        List<Message> rows = new ArrayList<>();
        SortedRows stored = read(part);
        for (KeyedBlock next = stored.next(); next != null; next = stored.next()) {
            Rows.read(next.block(), rows, "part " + part.name());
        }
        rows.removeIf(row -> mutations.stream()
                .anyMatch(each -> each.command().program().charAt(ShardedTable.slotOf(row.id())) == 'x'));
        return rows;
    }
}
