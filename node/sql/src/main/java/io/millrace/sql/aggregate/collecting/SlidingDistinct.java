package io.millrace.sql.aggregate.collecting;

import io.millrace.sql.aggregate.SlidingState;
import io.millrace.sql.bulk.KeyIndex;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Append;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.type.DataType;
import io.millrace.values.type.number.NumberType;
import java.util.List;

/** Counts distinct values by counting the rows of each. */
final class SlidingDistinct implements SlidingState {
    private final int[] valueOfRow;
    private final int[] rowCounts;
    private final ColumnBuilder results;
    private int distinct;

    SlidingDistinct(List<DataType> types, Column[] arguments, int rowCount) {
        KeyIndex index = new KeyIndex(types);
        this.valueOfRow = index.add(arguments, rowCount);
        this.rowCounts = new int[Allowance.arrayLength(index.size(), Integer.BYTES)];
        this.results = NumberType.UINT64.newBuilder(rowCount);
    }

    @Override
    public void count(int row, int change) {
        int before = rowCounts[valueOfRow[row]];
        rowCounts[valueOfRow[row]] += change;
        distinct += Integer.signum(before + change) - Integer.signum(before);
    }

    @Override
    public void emit() {
        Append.bits(results, distinct);
    }

    @Override
    public Column results() {
        return results.build();
    }
}
