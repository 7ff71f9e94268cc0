package io.millrace.sql.aggregate;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.DateTime64Type;
import java.time.ZoneOffset;
import java.util.Arrays;

/** All values are kept, so every level is exact. */
final class Quantile implements Accumulator {
    private final DataType type;
    private final DataType each;
    private final double[] levels;
    private final QuantileRule rule;
    private final boolean many;
    private double[][] values = new double[16][];
    private int[] counts = new int[16];
    private long grownBytes; // over what each group begins with

    Quantile(DataType type, DataType each, double[] levels, QuantileRule rule, boolean many) {
        this.type = type;
        this.each = each;
        this.levels = levels;
        this.rule = rule;
        this.many = many;
    }

    private void ensure(int groupCount) {
        if (groupCount > counts.length) {
            counts = Arrays.copyOf(counts, Math.max(groupCount, counts.length * 2));
            values = Arrays.copyOf(values, counts.length);
        }
    }

    @Override
    public void add(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        ensure(groupCount);
        DoubleInput in = DoubleInput.of(arguments[0], type);
        for (int i = 0; i < rowCount; i++) {
            int g = groups[i];
            double v = in.at(i);
            if (!rule.takes(v)) {
                continue;
            }
            double[] held = values[g];
            if (held == null) {
                held = new double[8];
                values[g] = held;
            } else if (counts[g] == held.length) {
                grownBytes += 8L * held.length;
                held = Arrays.copyOf(held, Allowance.grownLength(held.length, 0, 8));
                values[g] = held;
            }
            held[counts[g]++] = v;
        }
    }

    @Override
    public long sizeBytes(int groupCount) {
        return grownBytes + 96L * groupCount;
    }

    @Override
    public Column result(int groupCount) {
        ensure(groupCount);
        double[] out = new double[groupCount * levels.length];
        for (int g = 0; g < groupCount; g++) {
            double[] held = values[g] == null ? new double[0] : values[g];
            Arrays.sort(held, 0, counts[g]);
            for (int l = 0; l < levels.length; l++) {
                out[g * levels.length + l] = counts[g] > 0 ? rule.at(held, counts[g], levels[l])
                        : NumberRules.isFloating(each) ? Double.NaN : 0;
            }
        }
        Column flat = column(out);
        if (!many) {
            return flat;
        }
        int[] offsets = new int[groupCount + 1];
        for (int g = 0; g < groupCount; g++) {
            offsets[g + 1] = (g + 1) * levels.length;
        }
        return new ArrayColumn(offsets, 0, groupCount, flat);
    }

    private Column column(double[] out) {
        if (NumberRules.isFloating(each)) {
            return ColumnShapes.ofDoubles(each, out, out.length);
        }
        if (each instanceof DecimalType) {
            return Columns.full(Casts.of(NumberType.FLOAT64, each, ZoneOffset.UTC)
                    .apply(ColumnShapes.ofDoubles(NumberType.FLOAT64,
                            out, out.length)));
        }
        long[] longs = new long[out.length];
        for (int i = 0; i < longs.length; i++) {
            longs[i] = each == NumberType.UINT64 && out[i] >= 0x1p63 ? (long) (out[i] - 0x1p63) ^ Long.MIN_VALUE
                    : (long) out[i];
        }
        return ColumnShapes.ofLongs(each instanceof DateTime64Type ? NumberType.INT64 : each, longs, longs.length);
    }
}
