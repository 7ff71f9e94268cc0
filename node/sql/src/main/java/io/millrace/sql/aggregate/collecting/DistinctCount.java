package io.millrace.sql.aggregate.collecting;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.bulk.DenseCodes;
import io.millrace.values.column.Column;
import io.millrace.values.column.IntColumn;
import java.util.Arrays;

/**
 * Counts distinct rows, so a row that repeats another of its group changes nothing. Where codes tell such rows cheaply, they are left out
 * before anything is hashed or a dictionary is spelled out.
 */
abstract class DistinctCount extends Accumulator {
    /** {@link #addRows} of plain columns. */
    abstract void insertRows(Column[] arguments, int[] groups, int rowCount);

    @Override
    protected final Column prepared(Column argument) {
        return argument;
    }

    @Override
    protected final void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        IntColumn groupColumn = new IntColumn(groups, 0, rowCount);
        Column[] withGroups = Arrays.copyOf(arguments, arguments.length + 1);
        withGroups[arguments.length] = groupColumn;
        int[] rows = DenseCodes.withoutRepeats(withGroups, rowCount);
        Column[] plain = new Column[arguments.length];
        for (int c = 0; c < plain.length; c++) {
            plain[c] = super.prepared(rows == null ? arguments[c] : arguments[c].gather(rows, rows.length));
        }
        if (rows == null) {
            insertRows(plain, groups, rowCount);
        } else {
            insertRows(plain, groupColumn.gather(rows, rows.length).values(), rows.length);
        }
    }

    @Override
    protected final boolean isUnchangedByMergingFrom() {
        return true;
    }
}
