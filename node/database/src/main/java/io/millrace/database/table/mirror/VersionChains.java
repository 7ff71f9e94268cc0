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

/** Finds for each change of a block the version whose values it has left out (step 2). Used once, by one thread. */
final class VersionChains {
    private static final int NONE = -1;

    /** What a row of the block becomes. */
    enum Outcome {
        /** It omits nothing. */
        WHOLE,
        /** It takes its omitted columns from its {@link #source}. */
        COMPLETED,
        /** It is a delete marker, and gets no values. */
        MARKER,
        /** The table has it already, or something later. */
        NO_CHANGE,
        /** No version has its values. */
        LOST,
        /** The delete of its old key has not arrived. */
        WAITING
    }

    private final int storedCount;
    private final FixedBytesColumn versions;
    private final Column deleted;
    private final BitSet omitting;
    private final BitSet moving;
    /** For each row, its neighbours among those of its key. */
    private final int[] before;
    private final int[] after;
    /** The rows of which a later version is stored. */
    private final BitSet superseded = new BitSet();
    private final Outcome[] outcomes;
    private final int[] sources;
    private final int[] completedInOrder;
    private int completedCount;

    /**
     * @param rows     the stored versions and then the block: the key's columns, the version, and whether it is deleted
     * @param omitting the rows that leave out columns
     * @param moving   the markers whose values go to the next row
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
        link(keys, sorted(keys, ColumnShapes.sequence(rows.rowCount())));
        int[] open = omitting.stream().filter(row -> row == 0 || !moving.get(row - 1)).toArray();
        for (int i : sorted(List.of(), open)) {
            decide(open[i]);
        }
    }

    /** The places of these rows in the order of the keys, and then of the versions. */
    private int[] sorted(List<SortColumn> keys, int[] rows) {
        Stream<SortColumn> words = IntStream
                .of(ChangePosition.TIME_WORD, ChangePosition.PLACE_WORD, ChangePosition.OFFSET_WORD)
                .mapToObj(word -> new SortColumn(NumberType.INT64, wordsOf(rows, word), false));
        return Objects.requireNonNullElseGet(WordSort.sort(Stream.concat(keys.stream(), words).toList(), rows.length),
                () -> ColumnShapes.sequence(rows.length));
    }

    /** The offset of a moving marker is of another topic partition, so it comes after the delete whatever that is. */
    private LongColumn wordsOf(int[] rows, int word) {
        long[] words = new long[rows.length];
        for (int i = 0; i < rows.length; i++) {
            words[i] = word == ChangePosition.OFFSET_WORD && moving.get(rows[i]) ? Long.MAX_VALUE
                    : versions.wordAt(rows[i], word);
        }
        return new LongColumn(words, 0, rows.length);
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

    /** The last version before a row, or {@link #NONE}. */
    private int previous(int row) {
        int previous = before[row];
        while (previous != NONE && (outcomes[previous] == Outcome.NO_CHANGE || moving.get(previous))) {
            previous = before[previous];
        }
        before[row] = previous; // a long run of such rows is passed only once
        return previous;
    }

    /** Whether it is read again, or a restarted connector sends it again. The values of its last version may be later ones then. */
    private boolean isApplied(int row) {
        int previous = previous(row);
        if (previous == NONE || outcomes[previous] == Outcome.LOST || outcomes[previous] == Outcome.WAITING) {
            return superseded.get(row);
        }
        // Several changes of a transaction may share a place, so an update there is applied again.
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

    /** @param oldKey only names the key whose marker has the values for the next row */
    private void decideMove(int oldKey) {
        int row = oldKey + 1;
        ChangePosition at = positionOf(row);
        boolean hasPassed = superseded.get(oldKey) && at.place() == 0;
        int source = NONE;
        int previous = previous(oldKey);
        for (int each = previous != NONE ? previous : after[oldKey]; each != NONE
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

    /** Each after its source. */
    int[] completed() {
        return Arrays.copyOf(completedInOrder, completedCount);
    }

    int source(int row) {
        return sources[row];
    }

    /** Little-endian. That of a completed marker says that it has values. */
    byte[] version(int row) {
        byte[] version = outcomes[row] == Outcome.NO_CHANGE ? new byte[versions.width()] : versions.copyBytesAt(row);
        version[0] = (byte) (version[0] | (outcomes[row] == Outcome.COMPLETED && isDeleted(row) ? 1 : 0));
        return version;
    }
}
