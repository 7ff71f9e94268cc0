package io.millrace.storage.merge;

import io.millrace.storage.part.TableLayout;
import io.millrace.storage.table.VisiblePart;

/** The rows of another recipe, written in {@code layout} after one more rule. */
record DerivedRecipe(MergeRecipe base, TableLayout layout, MergeRule extraRule) implements MergeRecipe {
    @Override
    public SortedRows read(VisiblePart part) {
        return base.read(part);
    }

    @Override
    public MergeRule rule() {
        return base.rule().andThen(extraRule);
    }

    @Override
    public MergeSettings settings() {
        return base.settings();
    }

    @Override
    public Mutator mutator() {
        return base.mutator();
    }

    @Override
    public void confirm() {
        base.confirm();
    }

    @Override
    public boolean hasChangedRows() {
        return !extraRule.equals(MergeRule.KEEP_ALL) || base.hasChangedRows();
    }
}
