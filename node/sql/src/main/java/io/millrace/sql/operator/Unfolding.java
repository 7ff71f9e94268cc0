package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.array.ArrayType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One batch on its way through an {@link ArrayJoinNode}, some elements at a time. Owned by the thread that runs the query. */
final class Unfolding {
    private static final int BATCH_ROWS = 65_536;

    private final ArrayJoinNode node;
    private final Batch batch;
    private final List<ArrayColumn> arrays = new ArrayList<>();
    private int row;
    private int element; // of the row's array, the next to come

    Unfolding(ArrayJoinNode node, Batch batch) {
        this.node = node;
        this.batch = batch;
        Evaluator evaluator = new Evaluator(batch);
        node.arrays().forEach(array -> arrays.add(ColumnShapes.compact(evaluator.evaluate(array))));
        ArrayColumn first = arrays.getFirst();
        for (ArrayColumn other : arrays) {
            for (int r = 0; r < batch.rowCount() && !other.equals(first); r++) {
                if (other.lengthAt(r) != first.lengthAt(r)) {
                    throw new UserException(ErrorCode.SIZES_OF_ARRAYS_DONT_MATCH,
                            "Sizes of ARRAY-JOIN-ed arrays do not match");
                }
            }
        }
    }

    long sizeBytes() {
        return batch.sizeBytes() + arrays.stream().mapToLong(Column::sizeBytes).sum();
    }

    /** The next rows, or null at the end. */
    @Nullable
    Batch next() {
        ArrayColumn first = arrays.getFirst();
        int[] rows = new int[BATCH_ROWS];
        int[] elements = new int[BATCH_ROWS]; // -1 = the default, for an empty array
        boolean hasDefaults = false;
        int count = 0;
        while (count < BATCH_ROWS && row < batch.rowCount()) {
            int left = first.lengthAt(row) - element;
            if (left == 0 && element == 0 && node.keepEmpty()) {
                rows[count] = row;
                elements[count++] = -1;
                hasDefaults = true;
            }
            int taken = Math.min(left, BATCH_ROWS - count);
            Arrays.fill(rows, count, count + taken, row);
            for (int i = 0; i < taken; i++) {
                elements[count + i] = first.startAt(row) + element + i;
            }
            count += taken;
            element += taken;
            if (taken == left) {
                row++;
                element = 0;
            }
        }
        return count == 0 ? null : unfold(rows, elements, count, hasDefaults);
    }

    private Batch unfold(int[] rows, int[] elements, int count, boolean hasDefaults) {
        List<Column> out = new ArrayList<>();
        for (int i = 0; i < batch.columns().size(); i++) {
            Bound.Slot slot = node.layout().slots().get(i);
            out.add(node.unread().contains(slot) ? Columns.defaults(slot.type(), count)
                    : batch.columns().get(i).gather(rows, count));
        }
        for (int a = 0; a < arrays.size(); a++) {
            Column values = arrays.get(a).elements();
            if (hasDefaults) {
                out.add(withDefaults(values, ((ArrayType) node.arrays().get(a).type()), elements, count));
            } else {
                // Compact arrays lie one after the other.
                out.add(values.slice(elements[0], elements[0] + count));
            }
        }
        return new Batch(node.layout(), out, count);
    }

    private static Column withDefaults(Column values, ArrayType type, int[] elements, int count) {
        ColumnBuilder out = type.element().newBuilder(count);
        for (int i = 0; i < count; i++) {
            if (elements[i] < 0) {
                out.appendDefault();
            } else {
                out.appendFrom(values, elements[i]);
            }
        }
        return out.build();
    }
}
