package io.millrace.sql.table;

import io.millrace.sql.bulk.KeyIndex;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Rows in memory with an index of their keys. Thread-safe. */
public final class KeyedRows implements KeySearch.InMemory {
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
     * @param keepsLast which of the rows with one key stays: the last or the first
     * @throws UserException MEMORY_LIMIT_EXCEEDED (241) above an eighth of the heap, or above what the statement may use
     */
    public static KeyedRows read(String table, BlockStream stream, List<String> keyNames, boolean keepsLast,
            Allowance allowance) {
        Schema schema = stream.schema();
        List<Field> keys = keyNames.stream().map(schema::field).toList();
        KeyIndex index = new KeyIndex(keys.stream().map(key -> TypeTraits.withoutLowCardinality(key.type())).toList());
        long maxBytes = Runtime.getRuntime().maxMemory() / 8;
        long bytes = 0;
        List<Block> blocks = new ArrayList<>();
        IntStream.Builder keyOfRow = IntStream.builder();
        for (Block block = stream.next(); block != null; block = stream.next()) {

            long more = block.sizeBytes() + (long) BYTES_PER_KEY * block.rowCount() * keys.size();
            allowance.hold(more);
            bytes += more;
            if (bytes > maxBytes) {
                throw new UserException(ErrorCode.MEMORY_LIMIT_EXCEEDED, table + " needs more than " + (maxBytes >> 20)
                        + " MiB for lookups, which is an eighth of the heap. Raise MILLRACE_HEAP, or keep fewer rows");
            }
            blocks.add(block);
            Column[] values = keyNames.stream().map(block::column).map(ColumnShapes::flat).toArray(Column[]::new);
            IntStream.of(index.add(values, block.rowCount())).forEach(keyOfRow);
        }
        blocks.add(new Block(schema,
                schema.fields().stream().map(field -> Columns.defaults(field.type(), 1).single()).toList(), 1));
        int[] kept = rowOfEachKey(keyOfRow.add(index.size()).build().toArray(), index.size() + 1, keepsLast);
        Block all = Columns.concat(blocks);
        return new KeyedRows(schema, keys, index, kept.length == all.rowCount() ? all : all.gather(kept, kept.length));
    }

    private static int[] rowOfEachKey(int[] keyOfRow, int keyCount, boolean keepsLast) {
        int[] rows = new int[keyCount];
        for (int i = 0; i < keyOfRow.length; i++) {
            int row = keepsLast ? i : keyOfRow.length - 1 - i;
            rows[keyOfRow[row]] = row;
        }
        return rows;
    }

    public Schema schema() {
        return schema;
    }

    public List<Field> keys() {
        return keys;
    }

    @Override
    public int rowCount() {
        return rows.rowCount() - 1;
    }

    /** Heap bytes with the index, roughly. */
    public long sizeBytes() {
        return rows.sizeBytes() + (long) BYTES_PER_KEY * rowCount() * keys.size();
    }

    /** It has the rows that {@link #find} gives. */
    public Column column(int position) {
        return rows.column(position);
    }

    @Override
    public Block block() {
        return rows.slice(0, rowCount());
    }

    @Override
    public int[] find(Column[] given, int count) {
        Column[] flat = Stream.of(given).map(ColumnShapes::flat).toArray(Column[]::new);
        int[] found = index.find(flat, count);
        for (Column column : flat) {
            for (int row = 0; row < count; row++) {
                if (found[row] < 0 || column.isNull(row)) {
                    found[row] = rowCount();
                }
            }
        }
        return found;
    }

    @Override
    public Column gather(String column, int[] found) {
        return rows.column(column).gather(found, found.length);
    }
}
