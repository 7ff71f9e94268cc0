package io.millrace.database.table.mirror;

import io.millrace.formats.debezium.ChangeColumns;
import io.millrace.values.column.Append;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.StringColumn;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Finds out which columns the rows of one block of changes leave out, and builds a copy of the block with those values filled in from
 * earlier versions of the rows. An instance serves one block, on one thread.
 */
final class OmittedValues {
    /**
     * A block of changes in which the values that Debezium left out have been filled in from earlier versions of the rows.
     *
     * @param addedBytes the size of the values that were filled in
     * @param waiting the rows that have got a new key, and cannot be completed until the delete of the old key has arrived from another
     *     topic partition; their topic partitions must stop at them
     */
    record Completed(Block rows, long addedBytes, BitSet waiting) {}

    private final Block block;
    private final List<String> key;
    private final BitSet omitting = new BitSet();
    private final Map<String, BitSet> rowsByColumn = new LinkedHashMap<>();
    private final BitSet moving;

    OmittedValues(Block block, List<String> key) {
        this.block = block;
        this.key = key;
        ArrayColumn lists = (ArrayColumn) Columns.full(block.column(ChangeColumns.OMITTED));
        StringColumn names = (StringColumn) Columns.full(lists.elements());
        for (int row = 0; row < block.rowCount(); row++) {
            for (int i = lists.startAt(row); i < lists.endAt(row); i++) {
                String name = names.stringAt(i);
                if (!name.startsWith(ChangeColumns.HAD)) {
                    omitting.set(row);
                    rowsByColumn.computeIfAbsent(name, _ -> new BitSet()).set(row);
                }
            }
        }
        moving = Objects.requireNonNullElseGet(rowsByColumn.remove(ChangeColumns.MOVES_TO_NEXT), BitSet::new);
    }

    boolean isEmpty() {
        return omitting.isEmpty();
    }

    /**
     * Returns the key columns of the rows from which Debezium has left out a value. The caller reads the stored versions of these keys,
     * from which the values are then taken.
     */
    Block keys() {
        return selectColumns(block, key).gather(omitting.stream().toArray(), omitting.cardinality());
    }

    /**
     * Returns the columns that must be read of the rows' stored versions, so that {@link #complete} can fill in what Debezium left out: the
     * key, the version, the delete flag, and every column that some row omits.
     */
    Schema wanted() {
        return selectColumns(block, Stream.concat(chainColumns().stream(), rowsByColumn.keySet().stream()).toList())
                .schema();
    }

    private List<String> chainColumns() {
        return Stream.concat(key.stream(), Stream.of(ChangeColumns.VERSION, ChangeColumns.DELETED)).toList();
    }

    static Block selectColumns(Block rows, List<String> names) {
        return new Block(new Schema(names.stream().map(rows.schema()::field).toList()),
                names.stream().map(name -> Columns.full(rows.column(name))).toList(), rows.rowCount());
    }

    /**
     * Returns the block with each omitted value taken from the previous version of its row, which may be stored or earlier in the block.
     *
     * @param stored the stored versions of {@link #keys}, with the columns {@link #wanted}
     * @param checkBytes is called with the number of bytes that the filled values will take so far, and throws if that is too much memory
     */
    Completed complete(List<Block> stored, LongConsumer checkBytes) {
        Block all = Columns
                .concat(Stream.concat(stored.stream(), Stream.of(selectColumns(block, wanted().names()))).toList());
        int first = all.rowCount() - block.rowCount();
        VersionChains chains = new VersionChains(selectColumns(all, chainColumns()), first, shifted(omitting, first),
                shifted(moving, first));
        int[] completed = chains.completed();
        List<Column> columns = new ArrayList<>(block.columns());
        long addedBytes = 0;
        for (Map.Entry<String, BitSet> omitted : rowsByColumn.entrySet()) {
            Column values = all.column(omitted.getKey());
            int[] origins = ColumnShapes.sequence(all.rowCount());
            for (int row : completed) {
                if (omitted.getValue().get(row - first)) {
                    origins[row] = origins[chains.source(row)];
                    addedBytes += values.slice(origins[row], origins[row] + 1).sizeBytes();
                }
            }
            checkBytes.accept(addedBytes);
            columns.set(block.schema().indexOf(omitted.getKey()),
                    values.gather(Arrays.copyOfRange(origins, first, origins.length), block.rowCount()));
        }
        BitSet waiting = replaceChangeColumns(columns, chains, first);
        return new Completed(new Block(block.schema(), columns, block.rowCount()), addedBytes, waiting);
    }

    private static BitSet shifted(BitSet rows, int by) {
        BitSet shifted = new BitSet();
        rows.stream().forEach(row -> shifted.set(row + by));
        return shifted;
    }

    /**
     * Rewrites three bookkeeping columns in {@code columns} after the values that Debezium left out have been looked up: the version, the
     * delete flag, and the list of omitted columns. A row that must not change the table gets the version 0 and the delete flag. The list
     * is emptied, except in an insert or update whose values were not found, and in a row that must wait.
     *
     * @param first the index that the block's first row has in {@code chains}
     * @return the rows that must wait for a change from another topic partition
     */
    private BitSet replaceChangeColumns(List<Column> columns, VersionChains chains, int first) {
        ColumnBuilder versions = builderOf(ChangeColumns.VERSION);
        ColumnBuilder deleted = builderOf(ChangeColumns.DELETED);
        ColumnBuilder omitted = builderOf(ChangeColumns.OMITTED);
        Column lists = block.column(ChangeColumns.OMITTED);
        BitSet waiting = new BitSet();
        for (int row = 0; row < block.rowCount(); row++) {
            byte[] version = chains.version(first + row);
            Append.bytes(versions, version, 0, version.length);
            Append.bits(deleted, chains.isDeleted(first + row) ? 1 : 0);
            VersionChains.Outcome outcome = chains.outcome(first + row);
            waiting.set(row, outcome == VersionChains.Outcome.WAITING);
            if (outcome == VersionChains.Outcome.LOST || outcome == VersionChains.Outcome.WAITING) {
                omitted.appendFrom(lists, row);
            } else {
                omitted.appendDefault();
            }
        }
        columns.set(block.schema().indexOf(ChangeColumns.VERSION), versions.build());
        columns.set(block.schema().indexOf(ChangeColumns.DELETED), deleted.build());
        columns.set(block.schema().indexOf(ChangeColumns.OMITTED), omitted.build());
        return waiting;
    }

    private ColumnBuilder builderOf(String name) {
        return block.schema().field(name).type().newBuilder(block.rowCount());
    }
}
