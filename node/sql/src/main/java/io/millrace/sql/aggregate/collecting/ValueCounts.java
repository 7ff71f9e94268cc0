package io.millrace.sql.aggregate.collecting;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.CountedValues;
import io.millrace.sql.aggregate.state.ElementCodec;
import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.function.Kernels;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.tuple.TupleType;
import java.util.Arrays;
import java.util.List;

/** How often each value occurs, for the first distinct values of each group. Several arguments count as one tuple. */
final class ValueCounts extends CountedValues {
    /** Makes the result column. */
    interface Answer {
        Column of(ValueCounts counts, int groupCount);
    }

    /** A group with so many values takes no more rows. */
    private final int most;
    private final Answer answer;

    ValueCounts(List<DataType> types, int most, Answer answer) {
        super(ElementCodec.rowBinary(types.size() == 1 ? types.getFirst() : new TupleType(types)));
        this.most = most;
        this.answer = answer;
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        Column values = arguments.length == 1 ? arguments[0]
                : new TupleColumn(List.of(arguments), arguments[0].rowCount());
        for (int row = 0; row < rowCount; row++) {
            if (set.size(groups[row]) < most) {
                addCount(set.add(groups[row], values, row), 1);
            }
        }
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        ValueCounts that = (ValueCounts) other;
        for (int entry : that.set.entries(otherGroup)) {
            if (set.size(group) < most) {
                addCount(set.add(group, that.set, entry), that.count(entry));
            }
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        StateBytes.putOwnMark(out);
        out.putVarint(set.size(group));
        for (int entry : set.entries(group)) {
            set.writeElement(entry, out);
            out.putVarint(count(entry));
        }
    }

    @Override
    public void read(int group, StateInput in) {
        StateBytes.readOwnMark(in);
        for (int left = in.varintCount(2); left > 0; left--) {
            if (set.size(group) < most) {
                addCount(set.add(group, in), in.varint());
            } else {
                set.skip(in);
                in.varint();
            }
        }
    }

    @Override
    protected Column finish(int groupCount) {
        return answer.of(this, groupCount);
    }

    Column sizes(int groupCount) {
        return Kernels.longs(NumberType.UINT64, groupCount, set::size);
    }

    /** In bits. */
    Column entropies(int groupCount) {
        return Kernels.doubles(NumberType.FLOAT64, groupCount, group -> {
            int[] entries = set.entries(group);
            double total = Arrays.stream(entries).mapToDouble(entry -> (double) count(entry)).sum();
            double entropy = 0;
            for (int entry : entries) {
                double share = count(entry) / total;
                entropy -= share * (StrictMath.log(share) / StrictMath.log(2));
            }
            return entropy;
        });
    }

    /** The value of each group that has just one; the default of {@code result} for the others. */
    Column singleValues(DataType result, int groupCount) {
        Column values = set.copyValues();
        ColumnBuilder out = result.newBuilder(groupCount);
        for (int group = 0; group < groupCount; group++) {
            if (set.size(group) == 1) {
                out.appendFrom(values, set.entries(group)[0]);
            } else {
                out.appendDefault();
            }
        }
        return out.build();
    }
}
