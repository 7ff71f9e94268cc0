package io.millrace.sql.join;

import io.millrace.sql.bulk.Buckets;
import io.millrace.sql.plan.AsofCondition;
import io.millrace.sql.table.Workers;
import io.millrace.values.column.Column;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.RowSort;
import java.util.Arrays;

/** The order and the search of an ASOF JOIN. Build rows that match a row of the stream come first, and the closest is the last of them. */
final class ClosestRows {
    private static final int TASK_ROWS = 1 << 15;

    private ClosestRows() {}

    /** The order of values, with the rows of {@code held} on the left. */
    static RowComparator order(AsofCondition condition, Column held, Column other) {
        RowComparator byValue = RowComparator.of(condition.right().type(), held, other);
        return condition.looksBack() ? byValue : (a, b) -> -byValue.compare(a, b);
    }

    /** Sorts the rows of each key in place. Of equal rows the first one comes last, and so wins. */
    static void sort(AsofCondition condition, Column values, Buckets byKey, int keyCount, Workers workers) {
        int taskCount = Math.clamp(byKey.rows().length / TASK_ROWS, 1, Math.max(1, keyCount));
        workers.forEach(taskCount, task -> {
            RowComparator order = order(condition, values, values);
            int endKey = (int) ((task + 1L) * keyCount / taskCount);
            for (int key = (int) ((long) task * keyCount / taskCount); key < endKey; key++) {
                if (byKey.size(key) > 1) {
                    sort(byKey.rows(), byKey.start(key), byKey.size(key), order);
                }
            }
        });
    }

    private static void sort(int[] all, int start, int count, RowComparator order) {
        int[] rows = Arrays.copyOfRange(all, start, start + count);
        int[] sorted = RowSort.sort(count, (a, b) -> {
            int byValue = order.compare(rows[a], rows[b]);
            return byValue != 0 ? byValue : Integer.compare(b, a);
        });
        for (int i = 0; i < count; i++) {
            all[start + i] = rows[sorted[i]];
        }
    }

    /** How many of the sorted rows come before a row of the other column; those that equal it count unless {@code isStrict}. */
    static int countBefore(int[] rows, int start, int count, RowComparator order, int otherRow, boolean isStrict) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int side = order.compare(rows[start + middle], otherRow);
            if (side < 0 || (side == 0 && !isStrict)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
