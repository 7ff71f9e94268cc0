package io.millrace.formats.debezium;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What a mirror has followed of its source. A position that was never set is {@link ChangePosition#START}.
 *
 * @param layout      the present one
 * @param key         of the mirror; empty if it is a log of changes
 * @param changes     the last schema changes, oldest first
 * @param truncatedAt the last TRUNCATE, or up to where an answer has deleted all rows
 * @param snapshotAt  the last first or last row of a snapshot
 * @param prunedAt    the end of the last snapshot whose missing rows were removed
 * @param isHeld      the tables are being changed, so no message may be read
 */
public record SourceHistory(SourceLayout layout, List<String> key, List<SchemaChange> changes,
        ChangePosition truncatedAt, ChangePosition snapshotAt, ChangePosition prunedAt, boolean isHeld) {
    static final int KEPT_CHANGES = 50;

    /**
     * @param at         of the first message with the new layout
     * @param formerHash of the layout before
     * @param renamed    old name to new name, or to an empty one for a column whose values are gone
     * @param defaults   for new columns, the text of the value that older rows have; NULL is left out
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
                ChangePosition.START, false);
    }

    public SourceHistory after(SchemaChange change, SourceLayout next, List<String> nextKey) {
        return new SourceHistory(next, nextKey, Stream.concat(changes.stream(), Stream.of(change)).toList(),
                truncatedAt, snapshotAt, prunedAt, isHeld);
    }

    public SourceHistory truncated(ChangePosition at) {
        return new SourceHistory(layout, key, changes, at, snapshotAt, prunedAt, isHeld);
    }

    public SourceHistory withSnapshotAt(ChangePosition at) {
        return new SourceHistory(layout, key, changes, truncatedAt, at, prunedAt, isHeld);
    }

    public SourceHistory pruned() {
        return new SourceHistory(layout, key, changes, truncatedAt, snapshotAt, snapshotAt, isHeld);
    }

    public SourceHistory held(boolean held) {
        return new SourceHistory(layout, key, changes, truncatedAt, snapshotAt, prunedAt, held);
    }

    /** Whether the rows of such a change were removed. */
    boolean hasRemoved(ChangePosition change) {
        return change.compareTo(truncatedAt) <= 0 || change.isEarlierInLog(truncatedAt)
                || change.isSameInLog(truncatedAt)
                || (change.isBefore(prunedAt) && !change.hasPlaceOf(prunedAt));
    }

    /**
     * Whether a restarted connector sends a change again from before the last schema change. A transaction that follows a schema change
     * may stand in the log before the first one that was seen, so a change with the present layout must be older than that.
     */
    boolean isSentAgain(ChangePosition change, boolean hasPresentLayout) {
        int index = changes.size() - (hasPresentLayout ? 2 : 1);
        if (index < 0 || change.isBefore(changes.getLast().at())) {
            return false;
        }
        ChangePosition later = changes.get(index).at();
        return change.isEarlierInLog(later) && (!hasPresentLayout || change.sourceTimeMs() < later.sourceTimeMs());
    }

    /** How many of the schema changes came before this change. */
    int changesBefore(ChangePosition change) {
        int count = changes.size();
        while (count > 0 && change.isBefore(changes.get(count - 1).at())) {
            count--;
        }
        return count;
    }
}
