package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.values.type.RowComparator;
import java.util.List;

/** Finds runs of equal keys in sorted rows, across batches. */
final class EqualKeys {
    private final RowComparator[] comparators;

    EqualKeys(List<Bound.Slot> keys, Batch left, Batch right) {
        this.comparators = keys.stream()
                .map(key -> RowComparator.of(key.type(), left.column(key.id()), right.column(key.id())))
                .toArray(RowComparator[]::new);
    }

    /** The first row on the right, within the bounds, whose keys differ from those of a row on the left. */
    int endOfRun(int leftRow, int fromRow, int endRow) {
        for (int row = fromRow; row < endRow; row++) {
            for (RowComparator comparator : comparators) {
                if (comparator.compare(leftRow, row) != 0) {
                    return row;
                }
            }
        }
        return endRow;
    }
}
