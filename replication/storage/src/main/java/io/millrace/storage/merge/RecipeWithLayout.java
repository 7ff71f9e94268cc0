package io.millrace.storage.merge;

import io.millrace.storage.part.TableLayout;
import io.millrace.storage.table.VisiblePart;

/** See {@link MergeRecipe#withLayout}. */
record RecipeWithLayout(MergeRecipe base, TableLayout layout) implements MergeRecipe {

    @Override
    public SortedRows read(VisiblePart part) {
        return base.read(part);
    }

    @Override
    public MergeRule rule() {
        return base.rule();
    }

    @Override
    public MergeSettings settings() {
        return base.settings();
    }

    @Override
    public void confirm() {
        base.confirm();
    }

    @Override
    public Mutator mutator() {
        return base.mutator();
    }
}
