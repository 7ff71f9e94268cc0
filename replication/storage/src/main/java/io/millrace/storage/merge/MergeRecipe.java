package io.millrace.storage.merge;

import io.millrace.storage.part.TableLayout;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/** How the parts of a table are merged, at one version of its schema. Safe for use by many threads. */
public interface MergeRecipe {
    /** The layout of the result. No source may have a newer schema version: its new columns would be lost. */
    TableLayout layout();

    /** All rows of a part, with the columns of the layout in its order. The caller holds a reference to the part. */
    SortedRows read(VisiblePart part);

    /** Asked once for each merge. */
    MergeRule rule();

    /**
     * Follows the {@link #rule} in a background merge of a whole table partition whose parts have all reached
     * {@link MergeSettings#forceAfterMs}.
     */
    default MergeRule settledRule() {
        return MergeRule.KEEP_ALL;
    }

    MergeSettings settings();

    /** The same rows, written with other indexes or codecs. */
    default MergeRecipe withLayout(TableLayout other) {
        return new DerivedRecipe(this, other, MergeRule.KEEP_ALL);
    }

    /** The same, with a rule that follows the {@link #rule}. */
    default MergeRecipe followedBy(MergeRule extraRule) {
        return new DerivedRecipe(this, layout(), extraRule);
    }

    /** The recipe for a mutation that starts now. It leaves out the TTL if this node could not {@link #confirm} it now. */
    default MergeRecipe forMutation() {
        return this;
    }

    /** Throws if the rule no longer holds. Called before each try to commit the result, after the structure version was read. */
    default void confirm() {}

    /**
    * Whether the result may differ from its sources for a query with FINAL, because more than the engine's own rule has changed rows. It is
    * asked when the result is written.
    */
    default boolean hasChangedRows() {
        return false;
    }

    /** Asked only when a source lacks a mutation that has a program. */
    default Mutator mutator() {
        throw new UserException(ErrorCode.NOT_IMPLEMENTED, "The rows of this table cannot be mutated");
    }
}
