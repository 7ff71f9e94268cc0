package io.millrace.database.table.mergetree.variant;

import io.millrace.values.column.Column;
import io.millrace.values.type.DataType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.TypeTraits;
import java.util.List;

/** Keeps the last value of a column. As in ClickHouse, NULL is skipped only in a Nullable column, not in a Variant or Dynamic. */
record LastValueFold(String name, DataType type) implements ColumnFold {
    @Override
    public List<String> names() {
        return List.of(name);
    }

    @Override
    public List<Column> fold(List<Column> columns, int[] runOfRow, int runCount) {
        Column values = columns.getFirst();
        boolean skipsNull = TypeTraits.withoutLowCardinality(type) instanceof NullableType;
        int[] kept = new int[runCount];
        for (int row = 0; row < values.rowCount(); row++) {
            boolean isFirst = row == 0 || runOfRow[row] != runOfRow[row - 1];
            if (isFirst || !skipsNull || !values.isNull(row)) {
                kept[runOfRow[row]] = row;
            }
        }
        return List.of(values.gather(kept, runCount));
    }
}
