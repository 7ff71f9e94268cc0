package io.millrace.sql.aggregate.quantile;

import io.millrace.sql.aggregate.CountedValues;
import io.millrace.sql.aggregate.state.ElementCodec;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.number.NumberRules;
import java.util.function.IntPredicate;

/** Values that count as often as their weights say. All distinct values are kept. */
final class WeightedQuantile extends CountedValues {
    private final DataType type;
    private final QuantileLevels levels;

    WeightedQuantile(DataType type, QuantileLevels levels) {
        super(ElementCodec.rowBinary(type));
        this.type = type;
        this.levels = levels;
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        QuantileNumbers numbers = new QuantileNumbers(type);
        IntPredicate counts = numbers.loader(arguments[0], new long[numbers.wordCount()]);
        LongInput weight = LongInput.of(arguments[1], false);
        for (int row = 0; row < rowCount; row++) {
            if (counts.test(row)) {
                addCount(set.add(groups[row], arguments[0], row), weight.at(row));
            }
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        out.putVarint(set.size(group));
        for (int entry : set.entries(group)) {
            set.writeElement(entry, out);
            out.putLittleEndian(count(entry), 8);
        }
    }

    @Override
    public void read(int group, StateInput in) {
        for (int left = in.varintCount(9); left > 0; left--) {
            addCount(set.add(group, in), in.signed(8));
        }
    }

    @Override
    protected Column finish(int groupCount) {
        Column values = set.copyValues();
        RowComparator order = RowComparator.of(type, values, values);
        ColumnBuilder out = type.newBuilder(groupCount);
        for (int g = 0; g < groupCount; g++) {
            int[] sorted = set.entries(g, order);
            double total = 0;
            for (int entry : sorted) {
                total += (double) count(entry);
            }
            for (double level : levels.all()) {
                if (sorted.length == 0 && NumberRules.isFloating(type) && !levels.isArray()) {
                    QuantileNumbers.appendResult(Double.NaN, out);
                } else if (sorted.length == 0) {
                    out.appendDefault();
                } else {
                    out.appendFrom(values, reaching(sorted, Math.ceil(total * level)));
                }
            }
        }
        return levels.result(out, groupCount);
    }

    /** The first entry up to which the weights reach the threshold. */
    private int reaching(int[] sorted, double threshold) {
        double sum = 0;
        for (int entry : sorted) {
            sum += (double) count(entry);
            if (sum >= threshold) {
                return entry;
            }
        }
        return sorted[sorted.length - 1];
    }
}
