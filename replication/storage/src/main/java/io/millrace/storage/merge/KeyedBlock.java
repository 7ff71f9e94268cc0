package io.millrace.storage.merge;

import io.millrace.storage.part.SortKey;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.Schema;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** Rows, and the values of their sorting key beside them. Immutable. */
public record KeyedBlock(Block block, SortKey key) {
    /** A copy of the rows of all blocks, which have one schema. One block is returned as it is. */
    public static KeyedBlock concat(List<KeyedBlock> blocks) {
        KeyedBlock first = blocks.getFirst();
        if (blocks.size() == 1) {
            return first;
        }
        // A column that is one of the key's is not copied again.
        SortKey keys = concatKeys(blocks);
        Map<Integer, Column> copied = new HashMap<>();
        IntStream.range(0, keys.size())
                .filter(i -> blocks.stream().allMatch(b -> b.placeOf(i) == first.placeOf(i)))
                .forEach(i -> copied.put(first.placeOf(i), keys.columns().get(i)));
        Schema schema = first.block.schema();
        List<Column> columns = IntStream.range(0, schema.size())
                .mapToObj(i -> Objects.requireNonNullElseGet(copied.get(i),
                        () -> Columns.concat(schema.field(i).type(),
                                blocks.stream().map(b -> b.block.column(i)).toList())))
                .toList();
        return new KeyedBlock(new Block(schema, columns, blocks.stream().mapToInt(KeyedBlock::rowCount).sum()), keys);
    }

    static SortKey concatKeys(List<KeyedBlock> blocks) {
        KeyedBlock first = blocks.getFirst();
        return blocks.size() == 1 ? first.key
                : first.keyOf(IntStream.range(0, first.key.size())
                        .mapToObj(i -> Columns.concat(first.key.types().get(i),
                                blocks.stream().map(b -> b.key.columns().get(i)).toList()))
                        .toList());
    }

    /** Of the block's column that has the very arrays of a column of the key, so that one copy serves both; or -1. */
    private int placeOf(int keyPosition) {
        int place = block.columns().indexOf(key.columns().get(keyPosition));
        return place >= 0 && block.schema().field(place).type().equals(key.types().get(keyPosition)) ? place : -1;
    }

    public int rowCount() {
        return block.rowCount();
    }

    /** A view; shares arrays. */
    public KeyedBlock slice(int fromRow, int endRowExclusive) {
        if (fromRow == 0 && endRowExclusive == rowCount()) {
            return this;
        }
        return new KeyedBlock(block.slice(fromRow, endRowExclusive),
                keyOf(key.columns().stream().map(c -> c.slice(fromRow, endRowExclusive)).toList()));
    }

    /** A copy of the given rows in that order. */
    public KeyedBlock gather(int[] rows, int count) {
        Block gathered = block.gather(rows, count);
        return new KeyedBlock(gathered, keyOf(IntStream.range(0, key.size())
                .mapToObj(i -> placeOf(i) >= 0 ? gathered.column(placeOf(i)) : key.columns().get(i).gather(rows, count))
                .toList()));
    }

    /** Compares the key of a row of this block with the key of a row of {@code other}, in the table's order. */
    public RowComparator keyComparator(KeyedBlock other) {
        RowComparator[] columns = new RowComparator[key.size()];
        for (int i = 0; i < columns.length; i++) {
            RowComparator ascending = RowComparator.of(key.types().get(i), key.columns().get(i),
                    other.key.columns().get(i));
            columns[i] = key.descending().get(i) ? (a, b) -> Integer.compare(0, ascending.compare(a, b)) : ascending;
        }
        return (a, b) -> {
            for (RowComparator column : columns) {
                int order = column.compare(a, b);
                if (order != 0) {
                    return order;
                }
            }
            return 0;
        };
    }

    private SortKey keyOf(List<Column> columns) {
        return new SortKey(key.names(), key.types(), columns, key.descending());
    }
}
