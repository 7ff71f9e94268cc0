package io.millrace.database.table.mergetree.variant;

import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.SortedRows;
import java.util.List;
import java.util.Optional;

/** Reduces each run of equal keys. Finds its columns by name, so blocks need only those of {@link #columnsFor}. Immutable; any thread. */
public abstract sealed class KeyRule implements MergeRule
        permits FirstRowRule, ReplacingRule, FoldingRule, CollapsingRule, VersionedCollapsingRule {
    /** Reduces the blocks of one stream, in order. */
    interface Reducer {
        /** @param isOpen whether the last run goes on in the next block */
        Reduced reduce(KeyedBlock rows, KeyRuns runs, boolean isOpen);
    }

    /** @param openRowCount the last rows, which stand for an open run. They are put before the next block */
    record Reduced(KeyedBlock rows, int openRowCount) {}

    abstract Reducer newReducer();

    /** The columns that the rule needs besides the wanted ones and the key. */
    public abstract List<String> columnsFor(List<String> wanted);

    /** Whether the rule computes this column. The other values of a result row all come from one source row. */
    public boolean computes(String column) {
        return false;
    }

    /** Whether it keeps the row with the highest version, and of those the last. Its only {@linkplain #columnsFor column} is the version. */
    public final boolean isReplacing() {
        return this instanceof ReplacingRule;
    }

    /** What marks the rows that stay in parts, but that FINAL hides. */
    public Optional<RowFlag> flag() {
        return Optional.empty();
    }

    @Override
    public final SortedRows apply(SortedRows rows) {
        return new ReducedRows(rows, newReducer());
    }

    /** The given rows; no copy if these are all rows in their order. */
    static KeyedBlock pick(KeyedBlock from, int[] rows, int count) {
        boolean isAll = count == from.block().rowCount();
        for (int i = 0; isAll && i < count; i++) {
            isAll = rows[i] == i;
        }
        return isAll ? from : from.gather(rows, count);
    }
}
