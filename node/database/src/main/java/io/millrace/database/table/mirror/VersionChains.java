package io.millrace.database.table.mirror;

import io.millrace.formats.debezium.ChangePosition;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.sort.SortColumn;
import io.millrace.values.sort.WordSort;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.number.NumberType;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds, for each change in a block that omits values, the earlier version of the row from which those values must be taken (step 2 in
 * {@code package-info}). The stored versions and the block's changes are linked into one chain for each key, ordered by version. An
 * instance serves one block, on one thread.
 */
final class VersionChains {
    private static final int NONE = -1;

    /** What happens to one row of a block of changes, once the values that Debezium left out of it have been sought in earlier versions. */
    enum Outcome {
        /** The row omits no value, and stays as it is. */
        WHOLE,
        /** The row takes its omitted values from the earlier version that {@link #source} names. */
        COMPLETED,
        /** The row records a delete that was to carry the deleted row's last values, but none were found. It is stored without them. */
        MARKER,
        /** The table already has this change or a later one, so the row must not change the table. */
        NO_CHANGE,
        /** No earlier version has the omitted values. The row stays incomplete, and its message goes to the dead-letter queue. */
        LOST,
        /** The row has got a new key, and the delete of its old key, which carries the values, has not arrived yet. The row must wait. */
        WAITING
    }

    private final int storedCount;
    private final FixedBytesColumn versions;
    private final Column deleted;
    private final BitSet omitting;
    private final BitSet moving;
    /**
     * For each row, the index of the previous version with the same key, or {@link #NONE}. {@link #after} has the next version likewise.
     */
    private final int[] before;
    private final int[] after;
    /** The rows for which the table already stores a later version of the same key. */
    private final BitSet superseded = new BitSet();
    private final Outcome[] outcomes;
    private final int[] sources;
    private final int[] completedInOrder;
    private int completedCount;

    /**
     * Orders the versions of each key, and decides what happens to every row from which Debezium has left out values. Such a row takes the
     * values from an earlier version, is ignored because the table already has the change, waits for a delete from another topic partition,
     * or stays without the values because no version has them.
     *
     * @param rows the stored versions, followed by the rows of the block. The columns are those of the key, then the version, then the
     *     delete flag
     * @param storedCount how many of the rows are stored versions
     * @param omitting the rows that leave out columns
     * @param moving the helper rows, flagged as deleted, that only name the old key of the row after them, which has got a new key
     */
    VersionChains(Block rows, int storedCount, BitSet omitting, BitSet moving) {
        int keyCount = rows.columns().size() - 2;
        this.storedCount = storedCount;
        this.versions = (FixedBytesColumn) rows.column(keyCount);
        this.deleted = rows.column(keyCount + 1);
        this.omitting = omitting;
        this.moving = moving;
        this.before = new int[rows.rowCount()];
        this.sources = new int[rows.rowCount()];
        this.after = new int[rows.rowCount()];
        Arrays.fill(after, NONE);
        this.completedInOrder = new int[omitting.cardinality()];
        this.outcomes = new Outcome[rows.rowCount()];
        Arrays.fill(outcomes, Outcome.WHOLE);
        List<SortColumn> keys = IntStream.range(0, keyCount)
                .mapToObj(i -> new SortColumn(rows.schema().field(i).type(), rows.column(i), false))
                .toList();
        link(keys, sorted(keys, ColumnShapes.sequence(rows.rowCount()), true));
        int[] open = omitting.stream().filter(row -> row == 0 || !moving.get(row - 1)).toArray();
        for (int i : sorted(List.of(), open, false)) {
            decide(open[i]);
        }
    }

    /**
     * Sorts rows by the key columns, and then by their positions. Returns the sorted order as indexes into {@code rows}.
     *
     * @param isAsStored whether to order them as their versions are. Otherwise the place always counts before the offset, as it must for the
     *     changes of several topic partitions
     */
    private int[] sorted(List<SortColumn> keys, int[] rows, boolean isAsStored) {
        long[][] words = new long[3][rows.length];
        for (int i = 0; i < rows.length; i++) {
            ChangePosition at = positionOf(rows[i]);
            // The helper row for an old key has an offset of the new key's topic partition. So it gets the largest, and sorts after the old key's delete.
            long offset = moving.get(rows[i]) ? Long.MAX_VALUE : at.offset();
            boolean isByOffset = isAsStored && ChangePosition.isByOffset(versions, rows[i]);
            words[0][i] = versions.wordAt(rows[i], ChangePosition.TIME_WORD);
            words[1][i] = isByOffset ? Long.MIN_VALUE | offset : at.place();
            words[2][i] = isByOffset ? at.place() : offset;
        }
        Stream<SortColumn> columns = Stream.of(words)
                .map(each -> new SortColumn(NumberType.UINT64, new LongColumn(each, 0, rows.length), false));
        return Objects.requireNonNullElseGet(WordSort.sort(Stream.concat(keys.stream(), columns).toList(), rows.length),
                () -> ColumnShapes.sequence(rows.length));
    }

    private void link(List<SortColumn> keys, int[] sorted) {
        RowComparator byKey = SortColumn.comparator(keys, keys);
        for (int i = sorted.length - 1; i >= 0; i--) {
            int row = sorted[i];
            before[row] = i > 0 && byKey.compare(sorted[i - 1], row) == 0 ? sorted[i - 1] : NONE;
            if (before[row] != NONE) {
                after[before[row]] = row;
                superseded.set(before[row], row < storedCount || superseded.get(row));
            }
        }
    }

    private ChangePosition positionOf(int row) {
        return ChangePosition.of(versions, row);
    }

    /**
     * Returns the index of the nearest earlier version with the same key as this row, or {@link #NONE}. It skips the changes that are
     * ignored because the table has them already, and the helper rows that only name the old key of a row whose key has changed.
     */
    private int previous(int row) {
        int previous = before[row];
        while (previous != NONE && (outcomes[previous] == Outcome.NO_CHANGE || moving.get(previous))) {
            previous = before[previous];
        }
        before[row] = previous; // so that the skipped rows are walked only once
        return previous;
    }

    /**
     * Whether the table already reflects a change, because the message is read a second time or a restarted connector has sent it again.
     * The values that such a change leaves out must not be filled in, since the version before it may hold values from later changes.
     */
    private boolean isApplied(int row) {
        int previous = previous(row);
        if (previous == NONE || outcomes[previous] == Outcome.LOST || outcomes[previous] == Outcome.WAITING) {
            return superseded.get(row);
        }
        // Several changes of one transaction may have the same position in the source database's log. So a plain update at the position of
        // the previous version is applied again, and only a repeated delete or change of key counts as applied.
        boolean isSameKind = isDeleted(row) ? isDeleted(previous)
                : row > 0 && moving.get(row - 1) && !isDeleted(previous);
        return superseded.get(row) || positionOf(row).isEarlierInLog(positionOf(previous))
                || (isSameKind && positionOf(row).isSameInLog(positionOf(previous)));
    }

    private void decide(int row) {
        int previous = previous(row);
        if (moving.get(row)) {
            decideMove(row);
        } else if (isApplied(row)) {
            outcomes[row] = Outcome.NO_CHANGE;
        } else if (previous != NONE && !isDeleted(previous) && hasValues(previous)) {
            complete(row, previous);
        } else {
            outcomes[row] = isDeleted(row) ? Outcome.MARKER : Outcome.LOST;
        }
    }

    /**
     * Decides what happens to a row that has got a new key, and from which Debezium has left out values. The row is ignored if the table
     * already has the change. Otherwise it takes the values from the delete of its old key, and waits if that delete has not arrived yet.
     * It stays incomplete if the delete has no values, or if the old key has later changes, so that the delete will not come.
     *
     * @param oldKey the index of the helper row that only names the old key; the row with the new key is the next one
     */
    private void decideMove(int oldKey) {
        int row = oldKey + 1;
        ChangePosition at = positionOf(row);
        boolean hasPassed = superseded.get(oldKey) && at.place() == 0;
        int source = NONE;
        int previous = previous(oldKey);
        int first = previous;
        // Among versions that are ordered by offset, the helper row follows all of its millisecond.
        while (first != NONE && before[first] != NONE && positionOf(before[first]).timeMs() == at.timeMs()) {
            first = before[first];
        }
        for (int each = first != NONE ? first : after[oldKey]; each != NONE
                && source == NONE; each = after[each]) {
            boolean isDecided = !moving.get(each) && outcomes[each] != Outcome.NO_CHANGE
                    && (outcomes[each] != Outcome.WHOLE || !omitting.get(each));
            boolean isDelete = isDecided && isDeleted(each) && at.hasPlaceOf(positionOf(each))
                    && (at.place() > 0 || each == previous);
            source = isDelete && hasValues(each) ? each : NONE;
            hasPassed |= isDelete || (isDecided && at.isEarlierInLog(positionOf(each)));
        }
        if (isApplied(row)) {
            outcomes[row] = Outcome.NO_CHANGE;
        } else if (source != NONE) {
            complete(row, source);
        } else {
            outcomes[row] = hasPassed ? Outcome.LOST : Outcome.WAITING;
        }
        outcomes[oldKey] = outcomes[row] == Outcome.WAITING ? Outcome.WAITING : Outcome.NO_CHANGE;
    }

    private void complete(int row, int source) {
        outcomes[row] = Outcome.COMPLETED;
        sources[row] = source;
        completedInOrder[completedCount++] = row;
    }

    private boolean hasValues(int row) {
        return omitting.get(row) ? outcomes[row] == Outcome.COMPLETED
                : !isDeleted(row) || (versions.wordAt(row, ChangePosition.SOURCE_TIME_WORD) & 1) == 1;
    }

    boolean isDeleted(int row) {
        return outcomes[row] == Outcome.NO_CHANGE || Cells.integer(deleted, row, false) != 0;
    }

    Outcome outcome(int row) {
        return outcomes[row];
    }

    /**
     * Returns the rows that take values from an earlier version. A row comes after the row that it takes its values from, so the caller can
     * fill them in this order.
     */
    int[] completed() {
        return Arrays.copyOf(completedInOrder, completedCount);
    }

    int source(int row) {
        return sources[row];
    }

    /**
     * Returns the version to store for a row, as little-endian bytes. A row that must not change the table gets the version 0, which the
     * materialized view filters out. The row for a delete that has been filled with the deleted row's last values has its lowest bit set,
     * so that later searches for omitted values know that it has them.
     */
    byte[] version(int row) {
        byte[] version = outcomes[row] == Outcome.NO_CHANGE ? new byte[versions.width()] : versions.copyBytesAt(row);
        version[0] = (byte) (version[0] | (outcomes[row] == Outcome.COMPLETED && isDeleted(row) ? 1 : 0));
        return version;
    }
}
