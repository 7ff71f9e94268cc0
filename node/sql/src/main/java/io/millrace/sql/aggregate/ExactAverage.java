package io.millrace.sql.aggregate;

import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.TimeType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Arrays;

/** avg of all but floating-point numbers: the sum is exact, however large, and only the result is rounded. */
final class ExactAverage implements Accumulator {
    private final DataType type;
    private final ExactSums sums;
    private long[] counts = new long[16];

    ExactAverage(DataType type) {
        this.type = type;
        this.sums = new ExactSums(type);
    }

    /** A date or time for these, a Float64 for numbers. */
    static DataType resultOf(DataType type) {
        return TimeType.isTime(type) ? type : NumberType.FLOAT64;
    }

    @Override
    public void add(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        if (groupCount > counts.length) {
            counts = Arrays.copyOf(counts, Math.max(groupCount, counts.length * 2));
        }
        sums.add(arguments[0], groups, rowCount, groupCount);
        for (int i = 0; i < rowCount; i++) {
            counts[groups[i]]++;
        }
    }

    @Override
    public Column result(int groupCount) {
        if (!TimeType.isTime(type)) {
            double one = Math.pow(10, type instanceof DecimalType d ? d.scale() : 0);
            double[] out = new double[groupCount];
            for (int g = 0; g < groupCount; g++) {
                out[g] = sums.sum(g).doubleValue() / one / counts[g];
            }
            return ColumnShapes.ofDoubles(NumberType.FLOAT64, out, groupCount);
        }
        long[] out = new long[groupCount];
        for (int g = 0; g < groupCount; g++) {
            // Of no rows: 1970.
            out[g] = counts[g] == 0 ? 0 : rounded(sums.sum(g), counts[g]);
        }
        return ColumnShapes.ofLongs(type, out, groupCount);
    }

    /** Halves go to the even neighbour, as in ClickHouse. */
    private static long rounded(BigInteger sum, long count) {
        return new BigDecimal(sum).divide(BigDecimal.valueOf(count), 0, RoundingMode.HALF_EVEN).longValue();
    }
}
