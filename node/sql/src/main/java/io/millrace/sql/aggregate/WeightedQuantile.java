package io.millrace.sql.aggregate;

import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Values that count as often as their weights say. All of them are kept until the end. */
final class WeightedQuantile implements Accumulator {
    private final DataType type;
    private final NumberType weightType;
    private final double[] levels;
    private final boolean many;
    private final List<Column> values = new ArrayList<>();
    private final List<long[]> weights = new ArrayList<>();
    private final List<int[]> groupsOf = new ArrayList<>();
    private long heldBytes;

    WeightedQuantile(DataType type, NumberType weightType, double[] levels, boolean many) {
        this.type = type;
        this.weightType = weightType;
        this.levels = levels;
        this.many = many;
    }

    @Override
    public void add(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        LongInput in = LongInput.of(arguments[1], weightType);
        long[] weight = new long[rowCount];
        for (int i = 0; i < rowCount; i++) {
            weight[i] = in.at(i);
        }
        values.add(arguments[0]);
        weights.add(weight);
        groupsOf.add(Arrays.copyOf(groups, rowCount));
        heldBytes += 12L * rowCount + arguments[0].sizeBytes();
    }

    @Override
    public long sizeBytes(int groupCount) {
        return heldBytes;
    }

    @Override
    public Column result(int groupCount) {
        Column all = values.isEmpty() ? type.newBuilder(0).build() : Columns.full(Columns.concat(type, values));
        long[] weight = weights.stream().flatMapToLong(Arrays::stream).toArray();
        int[] group = groupsOf.stream().flatMapToInt(Arrays::stream).toArray();
        List<List<Integer>> rows = new ArrayList<>();
        for (int g = 0; g < groupCount; g++) {
            rows.add(new ArrayList<>());
        }
        for (int i = 0; i < group.length; i++) {
            rows.get(group[i]).add(i);
        }
        RowComparator order = RowComparator.of(type, all, all);
        ColumnBuilder out = type.newBuilder(groupCount * levels.length);
        for (List<Integer> own : rows) {
            own.sort(order::compare);
            double total = 0;
            for (int row : own) {
                total += weight[row];
            }
            for (double level : levels) {
                if (own.isEmpty()) {
                    out.appendDefault();
                } else {
                    out.appendFrom(all, at(own, weight, Math.ceil(total * level)));
                }
            }
        }
        if (!many) {
            return out.build();
        }
        int[] offsets = new int[groupCount + 1];
        Arrays.setAll(offsets, g -> g * levels.length);
        return new ArrayColumn(offsets, 0, groupCount, out.build());
    }

    /** The first row up to which the weights reach the threshold. */
    private static int at(List<Integer> sorted, long[] weight, double threshold) {
        double sum = 0;
        for (int row : sorted) {
            sum += weight[row];
            if (sum >= threshold) {
                return row;
            }
        }
        return sorted.getLast();
    }
}
