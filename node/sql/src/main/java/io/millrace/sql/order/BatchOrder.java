package io.millrace.sql.order;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.sort.SortColumn;
import io.millrace.values.sort.WordSort;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.RowComparator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The order of rows by several keys, in any batches that have these slots. Immutable. */
public record BatchOrder(List<OrderColumn> keys) {
    private static final long SORT_BYTES_PER_ROW = 40;

    public BatchOrder {
        keys = List.copyOf(keys);
    }

    /** The slots of the keys, each once. */
    public Layout layout() {
        return new Layout(keys.stream().map(OrderColumn::slot).distinct().toList());
    }

    /** Compares a row of one batch with a row of another. Cheap to make. */
    public RowComparator between(Batch left, Batch right) {
        return SortColumn.comparator(columnsOf(left), columnsOf(right));
    }

    List<SortColumn> columnsOf(Batch batch) {
        List<SortColumn> columns = new ArrayList<>(keys.size());
        for (OrderColumn key : keys) {
            columns.add(new SortColumn(key.slot().type(), batch.column(key.slot().id()), key.descending(),
                    key.nullsFirst()));
        }
        return columns;
    }

    /** The numbers of the rows, in order. */
    public int[] rowsInOrder(Batch batch) {
        int[] rows = rowsIfUnsorted(batch);
        return rows == null ? ColumnShapes.sequence(batch.rowCount()) : rows;
    }

    private int @Nullable [] rowsIfUnsorted(Batch batch) {
        return Allowance.leaving(_ -> 0, () -> {
            Allowance.ask(SORT_BYTES_PER_ROW * batch.rowCount());
            return WordSort.sort(columnsOf(batch), batch.rowCount());
        });
    }

    /**
     * The first rows of all pieces, in order.
     *
     * @param pieces at least one
     */
    public Batch sort(List<Batch> pieces, long limit) {
        return Allowance.leaving(_ -> 0, () -> {
            Batch all = BatchCopies.concat(pieces);
            int count = (int) Math.min(limit, all.rowCount());
            if (count < all.rowCount()) {
                Batch first = all.gather(rowsInOrder(all), count);
                return count < all.rowCount() / 8 ? BatchCopies.withOwnDictionaries(first) : first;
            }
            int[] rows = rowsIfUnsorted(all);
            return rows == null ? all : all.gather(rows, count);
        });
    }

    /** How many rows of a sorted batch come before a row of another, and perhaps those equal to it. */
    public int countBefore(Batch sorted, Batch other, int otherRow, boolean countsEqual) {
        RowComparator order = between(sorted, other);
        int below = countsEqual ? 1 : 0;
        IntPredicate counts = row -> order.compare(row, otherRow) < below;
        int high = sorted.rowCount();
        if (high == 0 || counts.test(high - 1)) {
            return high;
        }
        int low = 0;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (counts.test(middle)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
