package io.millrace.sql.function.array;

import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.HigherOrderFunction;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.array.ArrayType;
import java.util.Arrays;

/** What a lambda marks in an array: arrayFill keeps the marked elements and repeats them, arraySplit begins a part at each. */
public final class ArraySplitFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        r.addHigherOrder("arrayFill", filling(false));
        r.addHigherOrder("arrayReverseFill", filling(true));
        r.addHigherOrder("arraySplit", splitting(false));
        r.addHigherOrder("arrayReverseSplit", splitting(true));
    }

    private static HigherOrderFunction filling(boolean fromEnd) {
        return new OverCondition(ArrayType::new, (array, truths, _) -> fill(array, truths, fromEnd), true);
    }

    private static HigherOrderFunction splitting(boolean after) {
        OverCondition.Body body = (array, truths, _) -> split(array, truths, after);
        return new OverCondition(element -> new ArrayType(new ArrayType(element)), body, true);
    }

    private static Column fill(ArrayColumn array, byte[] truths, boolean fromEnd) {
        int[] from = new int[truths.length];
        for (int row = 0; row < array.rowCount(); row++) {
            int start = array.startAt(row);
            int end = array.endAt(row);
            if (fromEnd) {
                for (int e = end - 1; e >= start; e--) {
                    from[e] = truths[e] == 1 || e == end - 1 ? e : from[e + 1];
                }
            } else {
                for (int e = start; e < end; e++) {
                    from[e] = truths[e] == 1 || e == start ? e : from[e - 1];
                }
            }
        }
        return ColumnShapes.withElements(array, array.elements().gather(from, from.length));
    }

    /** @param after a part ends after a marked element, instead of beginning with it */
    private static Column split(ArrayColumn array, byte[] truths, boolean after) {
        int[] partOffsets = new int[truths.length + 1];
        int[] rowOffsets = new int[array.rowCount() + 1];
        int parts = 0;
        for (int row = 0; row < array.rowCount(); row++) {
            for (int e = array.startAt(row); e < array.endAt(row); e++) {
                boolean begins = e == array.startAt(row) || truths[after ? e - 1 : e] == 1;
                parts += begins ? 1 : 0;
                partOffsets[parts] = e + 1;
            }
            rowOffsets[row + 1] = parts;
        }
        Column inner = new ArrayColumn(Arrays.copyOf(partOffsets, parts + 1), 0, parts, array.elements());
        return new ArrayColumn(rowOffsets, 0, array.rowCount(), inner);
    }
}
