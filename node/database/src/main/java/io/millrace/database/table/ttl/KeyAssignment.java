package io.millrace.database.table.ttl;

import io.millrace.database.table.mergetree.MergeTreeRows;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.part.SortKey;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.RowComparator;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What {@code TTL … GROUP BY … SET} does to columns that a key reads. A merge can neither sort its result nor move a row to another
 * table partition, and no data may make it fail. So a row takes its new values only if they fit where it is. Immutable.
 *
 * @param columns the assigned columns that the sorting key or the partition key reads
 */
record KeyAssignment(List<Field> columns, MergeTreeRows keys, CompiledExpressions partition) {
    /**
     * The assigned rows with their sorting key. Those that would be out of place have their old values in {@link #columns}.
     *
     * @param heads the rows in which {@code assigned} may differ from {@code old}, in rising order
     * @param previous the one row before these, as it was written; null if there is none
     * @param next the one row after these, as it was read; null if there is none
     */
    KeyedBlock place(KeyedBlock old, Block assigned, int[] heads, @Nullable KeyedBlock previous,
            @Nullable KeyedBlock next) {
        if (columns.isEmpty() || heads.length == 0) {
            return new KeyedBlock(assigned, old.key());
        }
        KeyedBlock moved = new KeyedBlock(assigned, keyOf(assigned));
        int[] misplaced = misplaced(old, moved, heads, previous, next);
        if (misplaced.length == 0) {
            return moved;
        }
        Block block = assigned;
        for (Field column : columns) {
            block = ColumnReset.replace(block, column, misplaced,
                    old.block().column(column.name()).gather(misplaced, misplaced.length));
        }
        return new KeyedBlock(block, keyOf(block));
    }

    private SortKey keyOf(Block rows) {
        return keys.of(rows, List.of(), 0).sortKey();
    }

    /** Each row is compared with the old key of the row after it, so that row can always keep its key. */
    private int[] misplaced(KeyedBlock old, KeyedBlock moved, int[] heads, @Nullable KeyedBlock previous,
            @Nullable KeyedBlock next) {
        RowComparator toOld = moved.keyComparator(old);
        RowComparator toMoved = moved.keyComparator(moved);
        IntPredicate keepsPartition = keepsPartition(old.block(), moved.block());
        int[] misplaced = new int[heads.length];
        int count = 0;
        for (int row : heads) {
            RowComparator toEarlier = count > 0 && misplaced[count - 1] == row - 1 ? toOld : toMoved;
            boolean follows = row > 0 ? toEarlier.compare(row, row - 1) >= 0
                    : previous == null || moved.keyComparator(previous).compare(row, 0) >= 0;
            boolean precedes = row + 1 < old.rowCount() ? toOld.compare(row, row + 1) <= 0
                    : next == null || moved.keyComparator(next).compare(row, 0) <= 0;
            if (!follows || !precedes || !keepsPartition.test(row)) {
                misplaced[count++] = row;
            }
        }
        return Arrays.copyOf(misplaced, count);
    }

    private IntPredicate keepsPartition(Block old, Block assigned) {
        List<Column> before = partition.apply(old);
        List<Column> after = partition.apply(assigned);
        IntPredicate keeps = _ -> true;
        for (int i = 0; i < before.size(); i++) {
            RowComparator order = RowComparator.of(partition.fields().get(i).type(), before.get(i), after.get(i));
            keeps = keeps.and(row -> order.compare(row, row) == 0);
        }
        return keeps;
    }
}
