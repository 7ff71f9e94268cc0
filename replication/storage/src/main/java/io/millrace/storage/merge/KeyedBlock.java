package io.millrace.storage.merge;

import io.millrace.storage.part.SortKey;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.RowComparator;
import java.util.ArrayList;
import java.util.List;

/** Rows, and the values of their sorting key beside them. Immutable. */
public record KeyedBlock(Block block, SortKey key) {
    /** A copy of the rows of all blocks, which have one schema. One block is returned as it is. */
    public static KeyedBlock concat(List<KeyedBlock> blocks) {
        KeyedBlock first = blocks.getFirst();
        if (blocks.size() == 1) {
            return first;
        }
        List<Column> keys = new ArrayList<>();
        for (int i = 0; i < first.key.size(); i++) {
            int position = i;
            keys.add(Columns.concat(first.key.types().get(i),
                    blocks.stream().map(b -> b.key.columns().get(position)).toList()));
        }
        return new KeyedBlock(Columns.concat(blocks.stream().map(KeyedBlock::block).toList()), first.keyOf(keys));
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
        return new KeyedBlock(block.gather(rows, count), key.gather(rows, count));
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
