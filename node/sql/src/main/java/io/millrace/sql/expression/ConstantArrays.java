package io.millrace.sql.expression;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.type.Columns;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Runs a lambda over a constant array without copying the array for all rows at once. */
final class ConstantArrays {
    /** Copying a shorter array costs less than joining the results. */
    private static final int MIN_LENGTH = 32;
    private static final int ELEMENTS_AT_ONCE = 1 << 18;

    private ConstantArrays() {}

    /**
     * Null if the call should be evaluated for all rows at once.
     *
     * @param array the value of its first array
     * @param atRows evaluates the call for some of the rows
     */
    static @Nullable Column evaluate(Bound.HigherOrder call, Column array, Function<int[], Column> atRows) {
        int rowCount = array.rowCount();
        int length = array instanceof ConstColumn constant ? ((ArrayColumn) constant.single()).lengthAt(0) : 0;
        if (rowCount <= 1 || length < MIN_LENGTH) {
            return null;
        }
        if (!call.isVolatile() && Parts.readsOnly(call, _ -> false) && !Parts.readsOuterParameter(call)) {
            return new ConstColumn(Columns.full(atRows.apply(new int[] {0})), rowCount);
        }
        int step = Math.max(1, ELEMENTS_AT_ONCE / length);
        if (step >= rowCount) {
            return null;
        }
        ColumnBuilder out = call.type().newBuilder(rowCount);
        for (int from = 0; from < rowCount; from += step) {
            int[] rows = IntStream.range(from, Math.min(rowCount, from + step)).toArray();
            // The builder asks for the memory of what stays.
            Column some = Allowance.leaving(_ -> 0, () -> Columns.full(atRows.apply(rows)));
            for (int i = 0; i < rows.length; i++) {
                out.appendFrom(some, i);
            }
        }
        return out.build();
    }
}
