package io.millrace.storage.merge;

/**
 * Drops or combines rows during a merge. The result must not depend on where blocks are cut, and the memory must not depend on
 * how many rows have one key. Immutable: the state of one run is in the stream that {@link #apply} returns.
 */
@FunctionalInterface
public interface MergeRule {
    /** The rule of a plain MergeTree. */
    MergeRule KEEP_ALL = rows -> rows;

    /** Of rows with equal keys the older comes first. */
    SortedRows apply(SortedRows rows);

    /** This rule, then {@code next} on its result. */
    default MergeRule andThen(MergeRule next) {
        return rows -> next.apply(apply(rows));
    }
}
