package io.millrace.formats.debezium;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The schema changes, TRUNCATEs and snapshots of a source table that its copy, the mirror, has handled so far. The decoder uses it to read
 * old messages correctly, and to notice new events. It is stored as JSON in the Kafka table's setting {@code kafka_mirror_history}. A
 * position that was never set is {@link ChangePosition#START}.
 *
 * @param layout the source's present columns and key
 * @param key the mirror's key; empty if the mirror keeps every change as a row, and not the latest row of each key
 * @param changes the latest schema changes, oldest first
 * @param truncatedAt the position of the last TRUNCATE, or of a change of key at which the user chose to delete all earlier rows
 * @param snapshotAt the position of the latest start or end of a snapshot
 * @param prunedAt the end of the last snapshot for which the user ran SYSTEM PRUNE MIRROR, which deletes the stored rows that the snapshot
 *     did not contain
 * @param isHeld whether the mirror's tables are being changed, so that no message may be read
 * @param notes null while a node of release 0.4 may have to read this history. The mirror then behaves as in that release
 */
public record SourceHistory(SourceLayout layout, List<String> key, List<SchemaChange> changes,
        ChangePosition truncatedAt, ChangePosition snapshotAt, ChangePosition prunedAt, boolean isHeld,
        @Nullable SourceNotes notes) {
    static final int KEPT_CHANGES = 50;

    /**
     * One schema change of a source table that has been applied to the table's copy. It tells how to read messages from before the change
     * into the present columns.
     *
     * @param at the position of the first message with the new columns
     * @param formerHash the {@link SourceLayout#hash} of the column names and types before the change
     * @param renamed maps a column's old name to its new name, or to an empty name if the column's values were dropped
     * @param defaults for each new column, the text of the value that older rows have; a column is left out if they have NULL
     */
    public record SchemaChange(ChangePosition at, long formerHash, Map<String, String> renamed,
            Map<String, String> defaults) {
        public SchemaChange {
            renamed = Collections.unmodifiableMap(new TreeMap<>(renamed));
            defaults = Collections.unmodifiableMap(new TreeMap<>(defaults));
        }
    }

    public SourceHistory {
        key = List.copyOf(key);
        changes = List.copyOf(changes.subList(Math.max(0, changes.size() - KEPT_CHANGES), changes.size()));
        Objects.requireNonNull(layout);
        Objects.requireNonNull(truncatedAt);
        Objects.requireNonNull(snapshotAt);
        Objects.requireNonNull(prunedAt);
    }

    public static SourceHistory of(SourceLayout first) {
        return new SourceHistory(first, first.key(), List.of(), ChangePosition.START, ChangePosition.START,
                ChangePosition.START, false, null);
    }

    public SourceHistory after(SchemaChange change, SourceLayout next, List<String> nextKey) {
        return new SourceHistory(next, nextKey, Stream.concat(changes.stream(), Stream.of(change)).toList(),
                truncatedAt, snapshotAt, prunedAt, isHeld, notes);
    }

    /** Records that the last schema change has dropped the values which this column had under its former name. */
    public SourceHistory withoutValuesOf(String formerName) {
        if (changes.isEmpty()) {
            return this;
        }
        SchemaChange last = changes.getLast();
        Map<String, String> renamed = new TreeMap<>(last.renamed());
        renamed.put(formerName, "");
        return new SourceHistory(layout, key, changes.subList(0, changes.size() - 1), truncatedAt, snapshotAt, prunedAt,
                isHeld, notes)
                .after(new SchemaChange(last.at(), last.formerHash(), renamed, last.defaults()), layout, key);
    }

    public SourceHistory truncated(ChangePosition at) {
        return new SourceHistory(layout, key, changes, at, snapshotAt, prunedAt, isHeld, notes);
    }

    public SourceHistory withSnapshotAt(ChangePosition at) {
        return new SourceHistory(layout, key, changes, truncatedAt, at, prunedAt, isHeld, notes);
    }

    public SourceHistory pruned() {
        return new SourceHistory(layout, key, changes, truncatedAt, snapshotAt, snapshotAt, isHeld, notes)
                .noting(SourceNotes::pruned);
    }

    public SourceHistory with(SourceNotes next) {
        return new SourceHistory(layout, key, changes, truncatedAt, snapshotAt, prunedAt, isHeld, next);
    }

    /** Changes the notes, if there are any. */
    public SourceHistory noting(UnaryOperator<SourceNotes> change) {
        return notes == null ? this : with(change.apply(notes));
    }

    /** Whether both have followed the same schema changes, TRUNCATEs and snapshots. */
    public boolean hasFollowedAs(SourceHistory other) {
        return with(SourceNotes.NONE).equals(other.with(SourceNotes.NONE))
                && noted().truncatedAt().equals(other.noted().truncatedAt());
    }

    /** Returns the notes, or empty ones. */
    public SourceNotes noted() {
        return Objects.requireNonNullElse(notes, SourceNotes.NONE);
    }

    /** Whether the messages differ in their fields all the time, so that one which lacks a column says nothing about the others. */
    public boolean hasVaryingColumns() {
        return notes != null && (layout.hasFlatDocuments() || notes.hasSeveralTables());
    }

    /**
    * Returns the layout of a message with the columns that it may lack.
    *
    * @param isOfSnapshot whether it is a row of a whole snapshot, which has every column of its table
    */
    public SourceLayout completed(SourceLayout sent, boolean isOfSnapshot) {
        if (hasVaryingColumns()) {
            return sent.inOrderOf(layout, noted().unsent());
        }
        return isOfSnapshot ? sent : sent.withColumnsOf(layout, noted().unsent());
    }

    /** Returns the SQL condition for the stored rows that the snapshot which ends at this position has not sent, and that are older. */
    public String rowsBeforeSnapshot(ChangePosition end) {
        return end.place() == 0 ? end.rowsBeforeSnapshotFrom(noted().times().fromMs()) : end.rowsBeforeSnapshot();
    }

    public SourceHistory held(boolean held) {
        return new SourceHistory(layout, key, changes, truncatedAt, snapshotAt, prunedAt, held, notes);
    }

    /**
     * Whether a change at this position came before a recorded deletion of rows: a TRUNCATE, or SYSTEM PRUNE MIRROR, which deletes the rows
     * that a snapshot of the source did not contain. The decoder drops such a change, because it would bring back a row that was deleted.
     */
    boolean hasRemoved(ChangePosition change) {
        return change.isRemovedBy(truncatedAt)
                || (change.isBefore(prunedAt)
                        && (!change.hasPlaceOf(prunedAt) || (prunedAt.place() == 0
                                && (change.sourceTimeMs() > 0 || change.timeMs() < noted().times().prunedFromMs()))));
    }

    /**
     * Whether a change is an old one, from before the last schema change, that a restarted connector has sent again. The decoder drops such
     * a change.
     *
     * <p>A transaction that follows a schema change may stand in the source's log before the first message that showed that schema change.
     * So a change that has the source's present columns ({@code hasPresentLayout}) counts as old only if it precedes the schema change
     * before the last one.
     */
    boolean isSentAgain(ChangePosition change, boolean hasPresentLayout) {
        int index = changes.size() - (hasPresentLayout ? 2 : 1);
        if (index < 0 || change.isBefore(changes.getLast().at())) {
            return false;
        }
        ChangePosition later = changes.get(index).at();
        return change.isEarlierInLog(later) && (!hasPresentLayout || change.sourceTimeMs() < later.sourceTimeMs());
    }

    /**
     * Returns how many of the source table's recorded schema changes were seen at or before this position. The schema changes after those
     * must be applied to a message at this position.
     */
    int changesBefore(ChangePosition change) {
        int count = changes.size();
        while (count > 0 && change.isBefore(changes.get(count - 1).at())) {
            count--;
        }
        return count;
    }
}
