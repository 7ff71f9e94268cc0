package io.millrace.sql.function.logic;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.column.ShortBytes;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import java.util.Arrays;

/** Makes a column whose every row comes from the same row of one of several columns. */
final class Choice {
    private Choice() {}

    /**
     * @param values of the type
     * @param choice for each row, its place in {@code values}
     */
    static Column of(DataType type, Column[] values, int[] choice, int rowCount) {
        return switch (type.shape()) {
            case Shape.OfBytes _ ->
                strings(Arrays.stream(values).map(StringInput::of).toArray(StringInput[]::new), choice, rowCount);
            case Shape.OfInteger _ -> ColumnShapes.ofLongs(type, integers(
                    Arrays.stream(values).map(each -> LongInput.of(each, true)).toArray(LongInput[]::new), choice,
                    rowCount), rowCount);
            default -> any(type, Arrays.stream(values).map(Columns::full).toArray(Column[]::new), choice, rowCount);
        };
    }

    private static Column strings(StringInput[] values, int[] choice, int rowCount) {
        int[] offsets = new int[rowCount + 1];
        long total = 0;
        for (int row = 0; row < rowCount; row++) {
            total += values[choice[row]].length(row);
            offsets[row + 1] = (int) total;
        }
        byte[] bytes = new byte[Allowance.arrayLength(total, 1)];
        for (int row = 0; row < rowCount; row++) {
            StringInput from = values[choice[row]];
            ShortBytes.copy(from.bytes(), from.start(row), bytes, offsets[row], offsets[row + 1] - offsets[row]);
        }
        return new StringColumn(bytes, offsets, 0, rowCount);
    }

    private static long[] integers(LongInput[] values, int[] choice, int rowCount) {
        long[] out = new long[rowCount];
        for (int row = 0; row < rowCount; row++) {
            out[row] = values[choice[row]].at(row);
        }
        return out;
    }

    private static Column any(DataType type, Column[] values, int[] choice, int rowCount) {
        ColumnBuilder out = type.newBuilder(rowCount);
        for (int row = 0; row < rowCount; row++) {
            out.appendFrom(values[choice[row]], row);
        }
        return out.build();
    }
}
