package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.plan.AsofCondition;
import io.millrace.values.column.Column;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.RowSort;

/** The right side of an ASOF JOIN, sorted by key and then by the compared value. Owned by one join. */
final class ClosestRows {
    private final AsofCondition condition;
    private final Column values;
    private final int[] keys;
    /** Row numbers. Within a key, those that match a left row come first, and the closest is the last of them. */
    private final int[] sorted;
    private final int direction;

    /** @param keys the number of each row's key, or -1; takes ownership */
    ClosestRows(AsofCondition condition, Batch right, int[] keys) {
        this.condition = condition;
        this.values = Columns.full(new Evaluator(right).evaluate(condition.right()));
        this.keys = keys;
        this.direction = condition.looksBack() ? 1 : -1;
        for (int row = 0; row < keys.length; row++) {
            keys[row] = isUnordered(values, row) ? -1 : keys[row];
        }
        RowComparator byValue = RowComparator.forSorting(condition.right().type(), values);
        this.sorted = RowSort.sort(keys.length, (a, b) -> {
            int order = keys[a] != keys[b] ? Integer.compare(keys[a], keys[b]) : direction * byValue.compare(a, b);
            return order != 0 ? order : Integer.compare(b, a); // of equal rows, the first one wins
        });
    }

    long sizeBytes() {
        return values.sizeBytes() + 2L * Integer.BYTES * keys.length;
    }

    /** The closest right row for each left row, or -1. */
    int[] find(Batch left, int[] leftKeys) {
        Column wanted = Columns.full(new Evaluator(left).evaluate(condition.left()));
        RowComparator byValue = RowComparator.of(condition.left().type(), values, wanted);
        int[] found = new int[left.rowCount()];
        for (int row = 0; row < found.length; row++) {
            found[row] = leftKeys[row] < 0 || isUnordered(wanted, row) ? -1 : search(leftKeys[row], row, byValue);
        }
        return found;
    }

    private int search(int key, int leftRow, RowComparator byValue) {
        int low = 0;
        int high = sorted.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int row = sorted[middle];
            int order = keys[row] != key ? Integer.compare(keys[row], key) : direction * byValue.compare(row, leftRow);
            if (order < 0 || (order == 0 && !condition.isStrict())) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low > 0 && keys[sorted[low - 1]] == key ? sorted[low - 1] : -1;
    }

    /** No inequality holds for NULL or NaN. */
    private static boolean isUnordered(Column column, int row) {
        return column.isNull(row) || switch (ColumnShapes.withoutNulls(column)) {
            case DoubleColumn doubles -> Double.isNaN(doubles.valueAt(row));
            case FloatColumn floats -> Float.isNaN(floats.valueAt(row));
            default -> false;
        };
    }
}
