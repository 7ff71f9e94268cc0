package io.millrace.sql.aggregate.combinator;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.AggregateUse;
import io.millrace.sql.aggregate.state.ElementCodec;
import io.millrace.sql.aggregate.state.GroupedSet;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.column.Column;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.tuple.TupleType;
import java.util.List;

/** -Distinct. The state is the set of distinct rows; the function runs over them at the end. */
final class OverDistinct extends Accumulator {
    private final AggregateFunction nested;
    private final boolean isOneColumn;
    private final GroupedSet set;

    OverDistinct(AggregateFunction nested, List<DataType> types) {
        this.nested = nested;
        this.isOneColumn = types.size() == 1;
        DataType row = isOneColumn ? types.getFirst() : new TupleType(types);
        boolean isNumber = ElementCodec.isPlainNumber(row) && (AggregateUse.isNumeric(row) || row instanceof EnumType);
        this.set = new GroupedSet(ElementCodec.ofSet(row, !isNumber));
    }

    @Override
    protected void resize(int capacity) {
        set.resize(capacity);
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        Column rows = isOneColumn ? arguments[0] : new TupleColumn(List.of(arguments), rowCount);
        for (int row = 0; row < rowCount; row++) {
            set.add(groups[row], rows, row);
        }
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        set.mergeSet(group, ((OverDistinct) other).set, otherGroup);
    }

    @Override
    public void write(int group, ByteSink out) {
        set.writeSet(group, out);
    }

    @Override
    public void read(int group, StateInput in) {
        set.readSet(group, in);
    }

    @Override
    protected Column finish(int groupCount) {
        Column rows = set.copyValues();
        Accumulator inner = nested.newAccumulator();
        inner.add(isOneColumn ? new Column[] {rows} : ((TupleColumn) rows).elements().toArray(Column[]::new),
                set.copyGroups(), rows.rowCount(), groupCount);
        return inner.result(groupCount);
    }

    @Override
    public long sizeBytes(int groupCount) {
        return set.sizeBytes();
    }
}
