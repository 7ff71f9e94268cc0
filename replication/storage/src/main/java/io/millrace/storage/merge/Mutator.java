package io.millrace.storage.merge;

import io.millrace.coordination.log.Mutation;
import io.millrace.storage.table.VisiblePart;
import java.util.List;
import java.util.Optional;

/** Runs the programs of mutations on the parts of one table. For any thread; the caller holds a reference to the part. */
public interface Mutator {
    /** As {@link MergeRecipe#read}, after the mutations in their order. They never change the sorting key. */
    SortedRows read(VisiblePart part, List<Mutation> mutations);

    /**
     * Whether one of the mutations finds a row to change.
     *
     * @param checkpoint runs between granules, and throws to cancel
     */
    boolean changes(VisiblePart part, List<Mutation> mutations, Runnable checkpoint);

    /** The engine's rule without the TTL, if it combines rows. Then it matters whether a mutation came before a merge or after it. */
    default Optional<MergeRule> combiningRule() {
        return Optional.empty();
    }
}
