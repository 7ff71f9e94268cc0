package io.millrace.sql.analysis.binding;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.function.Kernel;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import java.util.Arrays;

/** An aggregate function over the elements of each row's arrays: a row is a group. */
record ArrayReduction(AggregateFunction aggregate) implements Kernel {

    @Override
    public Column apply(Column[] arguments, int rowCount) {
        ArrayColumn[] arrays = new ArrayColumn[arguments.length];
        Column[] elements = new Column[arguments.length];
        for (int k = 0; k < arrays.length; k++) {
            arrays[k] = ColumnShapes.compact(arguments[k]);
            elements[k] = ColumnShapes.flat(arrays[k].elements());
            for (int row = 0; row < rowCount; row++) {
                if (arrays[k].lengthAt(row) != arrays[0].lengthAt(row)) {
                    throw new UserException(ErrorCode.SIZES_OF_ARRAYS_DONT_MATCH,
                            "Lengths of all arrays passed to arrayReduce must be equal");
                }
            }
        }
        int[] groups = new int[elements[0].rowCount()];
        for (int row = 0; row < rowCount; row++) {
            Arrays.fill(groups, arrays[0].startAt(row), arrays[0].endAt(row), row);
        }
        Accumulator accumulator = aggregate.accumulator().get();
        accumulator.add(elements, groups, groups.length, rowCount);
        return accumulator.result(rowCount);
    }
}
