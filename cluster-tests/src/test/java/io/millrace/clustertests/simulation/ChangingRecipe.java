package io.millrace.clustertests.simulation;

import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.MutationCommand;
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
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.List;

/** Merges a simulated table, and runs {@link RowChange}s on it. */
record ChangingRecipe(World world, TableLayout layout, MergeSettings settings) implements MergeRecipe, Mutator {
    @Override
    public MergeRule rule() {
        return MergeRule.KEEP_ALL;
    }

    @Override
    public Mutator mutator() {
        return this;
    }

    @Override
    public SortedRows read(VisiblePart part) {
        return new LayoutRecipe(layout, settings).read(part);
    }

    @Override
    public SortedRows read(VisiblePart part, List<Mutation> mutations) {
        Block block = Rows.block(rows(part, mutations));
        return SortedRows.of(List.of(new KeyedBlock(block, SortKey.of(block, layout.sortingKey()))));
    }

    @Override
    public boolean changes(VisiblePart part, List<Mutation> mutations, Runnable checkpoint) {
        checkpoint.run();
        return !rows(part, mutations).equals(rows(part, List.of()));
    }

    private List<Message> rows(VisiblePart part, List<Mutation> mutations) {
        List<MutationCommand> commands = mutations.stream().map(Mutation::command).toList();
        if (world.isChaos() && part.partId().low() % 2 == 0
                && commands.stream().map(RowChange::of).anyMatch(RowChange::isFailing)) {
            throw new UserException(ErrorCode.CANNOT_PARSE_TEXT, "a planned failure");
        }
        List<Message> rows = new ArrayList<>();
        SortedRows stored = read(part);
        for (KeyedBlock next = stored.next(); next != null; next = stored.next()) {
            Rows.read(next.block(), rows, "a mutation of " + part.name());
        }
        return RowChange.apply(commands, rows);
    }
}
