package io.millrace.sql.table;

import io.millrace.sql.value.KeyIndex;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Rows in memory with an index of their keys. Of rows with one key, the first is found. Thread-safe. */
public final class KeyedRows {
    /** Of the index, roughly. */
    private static final int BYTES_PER_KEY = 48;

    private final Schema schema;
    private final List<Field> keys;
    private final KeyIndex index;
    /** Key number {@code k} is at row {@code k}. One more row has the defaults of the types. */
    private final Block rows;

    private KeyedRows(Schema schema, List<Field> keys, KeyIndex index, Block rows) {
        this.schema = schema;
        this.keys = keys;
        this.index = index;
        this.rows = rows;
    }

    /**
     * Reads the stream to its end.
     *
     * @throws UserException MEMORY_LIMIT_EXCEEDED (241) above an eighth of the heap, or above what the statement may use
     */
    public static KeyedRows read(String table, BlockStream stream, List<String> keyNames, Allowance allowance) {
        Schema schema = stream.schema();
        List<Field> keys = keyNames.stream().map(name -> schema.field(schema.indexOf(name))).toList();
        KeyIndex index = new KeyIndex(keys.stream().map(key -> TypeTraits.withoutLowCardinality(key.type())).toList());
        long maxBytes = Runtime.getRuntime().maxMemory() / 8;
        long bytes = 0;
        List<Block> blocks = new ArrayList<>();
        for (Block block = stream.next(); block != null; block = stream.next()) {
            Block added = add(block, keyNames, index);
            long more = added.sizeBytes() + (long) BYTES_PER_KEY * added.rowCount() * keys.size();
            allowance.hold(more);
            bytes += more;
            if (bytes > maxBytes) {
                throw new UserException(ErrorCode.MEMORY_LIMIT_EXCEEDED, table + " needs more than " + (maxBytes >> 20)
                        + " MiB for lookups, which is an eighth of the heap. Raise MILLRACE_HEAP, or keep fewer rows");
            }
            blocks.add(added);
        }
        blocks.add(new Block(schema,
                schema.fields().stream().map(field -> Columns.defaults(field.type(), 1).single()).toList(), 1));
        return new KeyedRows(schema, keys, index, Columns.concat(blocks));
    }

    /** Returns the rows whose keys are new. */
    private static Block add(Block block, List<String> keyNames, KeyIndex index) {
        int known = index.size();
        int[] numbers = index.add(keyNames.stream().map(block::column).map(ColumnShapes::flat).toArray(Column[]::new),
                block.rowCount());
        int count = 0;
        for (int row = 0; row < numbers.length; row++) {
            if (numbers[row] == known + count) {
                numbers[count++] = row;
            }
        }
        return block.gather(numbers, count);
    }

    public Schema schema() {
        return schema;
    }

    public List<Field> keys() {
        return keys;
    }

    public int rowCount() {
        return rows.rowCount() - 1;
    }

    /** A view of the rows. */
    public Block block() {
        return rows.slice(0, rowCount());
    }

    /**
     * The row of each key, or {@link #rowCount} if there is none. NULL matches nothing.
     *
     * @param given of the keys' types, with or without Nullable and LowCardinality
     */
    public int[] find(Column[] given, int count) {
        Column[] flat = Stream.of(given).map(ColumnShapes::flat).toArray(Column[]::new);
        int[] found;
        synchronized (index) {
            found = index.find(flat, count);
        }
        for (Column column : flat) {
            for (int row = 0; row < count; row++) {
                if (found[row] < 0 || column.isNull(row)) {
                    found[row] = rowCount();
                }
            }
        }
        return found;
    }

    /** The values at rows that {@link #find} gave; the type's default for a missing key. */
    public Column gather(String column, int[] found) {
        return rows.column(column).gather(found, found.length);
    }
}
