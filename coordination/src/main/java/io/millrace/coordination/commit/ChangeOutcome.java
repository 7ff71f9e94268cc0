package io.millrace.coordination.commit;

/** The known outcome of appending a {@link TableChange} to a table's log. An unknown outcome is reported by an exception instead. */
public sealed interface ChangeOutcome {
    /** The change was applied, and its entry has this index in the table's log. */
    record Appended(long logIndex) implements ChangeOutcome {}

    /**
     * Nothing was applied: the znode at this path has changed since it was read. Usually that is the znode whose version guards the parts
     * of a table partition against concurrent merges and drops.
     */
    record StructureMoved(String path) implements ChangeOutcome {}

    /** Nothing was applied: the schema has changed since it was read. */
    record SchemaMoved() implements ChangeOutcome {}

    /** Nothing was applied: there is no such table any more. */
    record TableGone() implements ChangeOutcome {}
}
