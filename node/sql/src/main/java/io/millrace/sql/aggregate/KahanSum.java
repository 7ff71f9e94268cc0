package io.millrace.sql.aggregate;

import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.number.NumberType;
import java.util.Arrays;

/** Kahan's summation: what an addition rounds away is taken into the next one. */
final class KahanSum implements Accumulator {
    private final DataType type;
    private double[] sums = new double[16];
    private double[] excesses = new double[16]; // what each sum has too much

    KahanSum(DataType type) {
        this.type = type;
    }

    @Override
    public void add(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        if (groupCount > sums.length) {
            sums = Arrays.copyOf(sums, Math.max(groupCount, sums.length * 2));
            excesses = Arrays.copyOf(excesses, sums.length);
        }
        DoubleInput in = DoubleInput.of(arguments[0], type);
        for (int i = 0; i < rowCount; i++) {
            int g = groups[i];
            double value = in.at(i) - excesses[g];
            double sum = sums[g] + value;
            excesses[g] = sum - sums[g] - value;
            sums[g] = sum;
        }
    }

    @Override
    public Column result(int groupCount) {
        return ColumnShapes.ofDoubles(NumberType.FLOAT64, Arrays.copyOf(sums, groupCount), groupCount);
    }
}
