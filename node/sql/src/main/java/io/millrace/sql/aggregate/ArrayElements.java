package io.millrace.sql.aggregate;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import java.util.Arrays;

/** The elements of arrays as rows, each with the group of its array. */
public final class ArrayElements {
    private final ArrayColumn first;
    private final Column[] columns;
    private final int[] groups;

    /** @throws UserException with the code {@code ifUnequal} if the arrays of one row have different lengths */
    public ArrayElements(Column[] arrays, int[] groupOfRow, int rowCount, ErrorCode ifUnequal) {
        first = ColumnShapes.compact(arrays[0]);
        columns = new Column[arrays.length];
        for (int c = 0; c < arrays.length; c++) {
            ArrayColumn array = c == 0 ? first : ColumnShapes.compact(arrays[c]);
            for (int row = 0; c > 0 && row < rowCount; row++) {
                if (array.lengthAt(row) != first.lengthAt(row)) {
                    throw new UserException(ifUnequal, "Arrays passed to an aggregate function have different sizes: "
                            + first.lengthAt(row) + " and " + array.lengthAt(row));
                }
            }
            columns[c] = ColumnShapes.flat(array.elements());
        }
        groups = new int[Allowance.arrayLength(columns[0].rowCount(), Integer.BYTES)];
        for (int row = 0; row < rowCount; row++) {
            Arrays.fill(groups, first.startAt(row), first.endAt(row), groupOfRow[row]);
        }
    }

    public int lengthAt(int row) {
        return first.lengthAt(row);
    }

    public Column[] columns() {
        return columns;
    }

    /** By element. The caller may write to it. */
    public int[] groups() {
        return groups;
    }
}
