package io.millrace.database.table.mirror;

import io.millrace.formats.debezium.ChangeColumns;
import io.millrace.formats.debezium.ChangePosition;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.sort.SortColumn;
import io.millrace.values.sort.WordSort;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the changes of one block that would replace or delete another row than the source has meant (step 4 in {@code package-info}). An instance
 * serves one block, on one thread.
 */
final class KeyConflicts {
    private static final int NONE = -1;

    private final Block block;
    private final List<String> key;
    private final boolean hasSeveralTables;
    private final FormatSettings settings;
    /** For each delete that tells, the texts of the values that its row had, by their columns. */
    private final Map<Integer, Map<String, String>> had = new TreeMap<>();
    private final BitSet withDoubtfulKey = new BitSet();
    private final BitSet helpers = new BitSet();

    private final BitSet ofReplacedRows = new BitSet();
    private final BitSet withWrongKey = new BitSet();
    private final BitSet overwriting = new BitSet();

    /** @param isStoredAsSent whether the mirror's table has a column with its values unchanged */
    KeyConflicts(Block block, List<String> key, boolean hasSeveralTables, Predicate<Field> isStoredAsSent,
            FormatSettings settings) {
        this.block = block;
        this.key = key;
        this.hasSeveralTables = hasSeveralTables;
        this.settings = settings;
        ArrayColumn lists = (ArrayColumn) Columns.full(block.column(ChangeColumns.OMITTED));
        StringColumn entries = (StringColumn) Columns.full(lists.elements());
        Map<String, Boolean> isCompared = new HashMap<>();
        for (int row = 0; row < block.rowCount(); row++) {
            for (int i = lists.startAt(row); i < lists.endAt(row); i++) {
                String entry = entries.stringAt(i);
                if (entry.equals(ChangeColumns.MOVES_TO_NEXT)) {
                    helpers.set(row);
                } else if (entry.equals(ChangeColumns.DOUBTFUL_KEY)) {
                    withDoubtfulKey.set(row);
                } else if (entry.startsWith(ChangeColumns.HAD)) {
                    String[] parts = entry.split(ChangeColumns.HAD, 3);
                    if (isCompared.computeIfAbsent(parts[1], name -> isStoredAsSent.test(block.schema().field(name)))) {
                        had.computeIfAbsent(row, _ -> new HashMap<>()).put(parts[1], parts[2]);
                    }
                }
            }
        }
    }

    boolean isEmpty() {
        return !hasSeveralTables && had.isEmpty();
    }

    /** Returns the keys whose stored versions {@link #judge} needs. */
    Block keys() {
        Block all = OmittedValues.selectColumns(block, key);
        return hasSeveralTables ? all : all.gather(had.keySet().stream().mapToInt(row -> row).toArray(), had.size());
    }

    Schema wanted() {
        return OmittedValues.selectColumns(block,
                Stream.of(key.stream(), Stream.of(ChangeColumns.VERSION, ChangeColumns.DELETED),
                        had.values().stream().flatMap(values -> values.keySet().stream()))
                        .flatMap(names -> names)
                        .distinct()
                        .toList())
                .schema();
    }

    /**
     * Compares each change with the version that it replaces.
     *
     * @param stored the stored versions of {@link #keys}, with the columns {@link #wanted}
     * @param completed the block with its omitted values
     */
    void judge(List<Block> stored, Block completed) {
        Block all = Columns.concat(
                Stream.concat(stored.stream(), Stream.of(OmittedValues.selectColumns(completed, wanted().names())))
                        .toList());
        int first = all.rowCount() - block.rowCount();
        List<SortColumn> keys = key.stream()
                .map(name -> new SortColumn(all.schema().field(name).type(), all.column(name), false))
                .toList();
        RowComparator byKey = SortColumn.comparator(keys, keys);
        FixedBytesColumn versions = (FixedBytesColumn) all.column(ChangeColumns.VERSION);
        SortColumn byVersion = new SortColumn(all.schema().field(ChangeColumns.VERSION).type(), versions, false);
        int[] order = Objects.requireNonNullElseGet(
                WordSort.sort(Stream.concat(keys.stream(), Stream.of(byVersion)).toList(), all.rowCount()),
                () -> ColumnShapes.sequence(all.rowCount()));
        int current = NONE;
        for (int row : order) {
            if (current != NONE && byKey.compare(current, row) != 0) {
                current = NONE;
            }
            // A row without a version changes nothing.
            if (row < first || (versions.wordAt(row, ChangePosition.TIME_WORD) != 0 && !helpers.get(row - first)
                    && takesEffect(all, row, row - first, current))) {
                current = row;
            }
        }
    }

    /** @param current the version that the change at {@code row} of {@code all} and {@code own} of the block replaces */
    private boolean takesEffect(Block all, int row, int own, int current) {
        FixedBytesColumn versions = (FixedBytesColumn) all.column(ChangeColumns.VERSION);
        if (current == NONE) {
            withWrongKey.set(own, withDoubtfulKey.get(own) && had.containsKey(own));
            return !withWrongKey.get(own);
        }
        if (Cells.integer(all.column(ChangeColumns.DELETED), current, false) != 0) {
            return true;
        }
        int table = ChangePosition.tableOf(versions, row);
        int owner = ChangePosition.tableOf(versions, current);
        // A restarted connector sends a row again that has moved to another table since.
        overwriting.set(own, hasSeveralTables && table != 0 && owner != 0 && table != owner
                && !ChangePosition.of(versions, row).isEarlierInLog(ChangePosition.of(versions, current)));
        if (had.getOrDefault(own, Map.of())
                .entrySet()
                .stream()
                .allMatch(value -> value.getValue()
                        .equals(ChangeColumns.textOf(all.schema().field(value.getKey()).type(),
                                all.column(value.getKey()), current, settings)))) {
            return true;
        }
        // Only within a transaction can two rows have one key. Any other difference is one that the delete removes.
        long committedMs = ChangePosition.of(versions, row).sourceTimeMs();
        withWrongKey.set(own, withDoubtfulKey.get(own));
        ofReplacedRows.set(own, !withDoubtfulKey.get(own) && committedMs > 0
                && committedMs == ChangePosition.of(versions, current).sourceTimeMs());
        return !withWrongKey.get(own) && !ofReplacedRows.get(own);
    }

    /** Returns the changes that would replace a row of another source table. */
    BitSet overwriting() {
        return overwriting;
    }

    /**
     * Returns the rows as the view must get them. A delete of a row that another has replaced gets the version 0, so the view leaves it out. One
     * with a wrong key becomes a change that omits its key, so the view makes it a dead letter.
     */
    Block applied(Block completed) {
        if (ofReplacedRows.isEmpty() && withWrongKey.isEmpty()) {
            return completed;
        }
        List<Column> columns = new ArrayList<>(completed.columns());
        clear(columns, ChangeColumns.VERSION, ofReplacedRows);
        clear(columns, ChangeColumns.DELETED, withWrongKey);
        int omitted = block.schema().indexOf(ChangeColumns.OMITTED);
        ColumnBuilder lists = block.schema().field(omitted).type().newBuilder(block.rowCount());
        for (int row = 0; row < block.rowCount(); row++) {
            lists.appendFrom((withWrongKey.get(row) ? block : completed).column(omitted), row);
        }
        columns.set(omitted, lists.build());
        return new Block(block.schema(), columns, block.rowCount());
    }

    private void clear(List<Column> columns, String name, BitSet rows) {
        int position = block.schema().indexOf(name);
        ColumnBuilder values = block.schema().field(name).type().newBuilder(block.rowCount());
        for (int row = 0; row < block.rowCount(); row++) {
            if (rows.get(row)) {
                values.appendDefault();
            } else {
                values.appendFrom(columns.get(position), row);
            }
        }
        columns.set(position, values.build());
    }
}
