package io.millrace.sql.aggregate.quantile;

import io.millrace.sql.aggregate.AggregateUse;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.array.ArrayType;
import java.util.Arrays;
import java.util.stream.IntStream;

/** The levels that a quantile function is asked for, and the form of its result. Immutable. */
final class QuantileLevels {
    private final double[] levels;
    private final boolean isArray;

    /** Takes the parameters from {@code first} on. */
    QuantileLevels(AggregateUse use, int first, boolean isArray) {
        use.requireParameters(isArray ? first + 1 : first, isArray ? Integer.MAX_VALUE : first + 1);
        int end = use.parameters().size();
        this.levels = end == first ? new double[] {0.5}
                : IntStream.range(first, end).mapToDouble(use::numberParameter).toArray();
        this.isArray = isArray;
        if (Arrays.stream(levels).anyMatch(level -> level < 0 || level > 1)) {
            throw new UserException(ErrorCode.PARAMETER_OUT_OF_BOUND, "Quantile level is out of range [0..1]");
        }
    }

    /** Do not write. */
    double[] all() {
        return levels;
    }

    boolean isArray() {
        return isArray;
    }

    DataType resultType(DataType each) {
        return isArray ? new ArrayType(each) : each;
    }

    /** From a value for each group and level to a row for each group. */
    Column result(ColumnBuilder values, int groupCount) {
        if (!isArray) {
            return values.build();
        }
        int[] offsets = new int[groupCount + 1];
        Arrays.setAll(offsets, g -> g * levels.length);
        return new ArrayColumn(offsets, 0, groupCount, values.build());
    }
}
