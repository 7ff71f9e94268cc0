package io.millrace.sql.function.array;

import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.ShortBytes;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.type.DataType;
import io.millrace.values.type.RowComparator;

/** Whether a row of one column equals a row of another, as a {@link RowComparator} would say. */
interface RowEquality {
    boolean holds(int leftRow, int rightRow);

    static RowEquality of(DataType type, Column left, Column right) {
        if (left instanceof StringColumn texts && right instanceof ConstColumn constant
                && constant.single() instanceof StringColumn wanted && wanted.lengthAt(0) <= Long.BYTES) {
            int length = wanted.lengthAt(0);
            long word = ShortBytes.wordAt(wanted.bytes(), wanted.startAt(0), wanted.endAt(0));
            return (i, _) -> (ShortBytes.wordAt(texts.bytes(), texts.startAt(i), texts.endAt(i)) ^ word
                    | texts.lengthAt(i) ^ length) == 0;
        }
        if (isPlainText(left) && isPlainText(right)) {
            // Most strings that differ have different lengths, and an order must look at their bytes.
            StringInput x = StringInput.of(left);
            StringInput y = StringInput.of(right);
            return (i, j) -> x.length(i) == y.length(j)
                    && ShortBytes.equal(x.bytes(), x.start(i), y.bytes(), y.start(j), x.length(i));
        }
        RowComparator order = RowComparator.of(type, left, right);
        return (i, j) -> order.compare(i, j) == 0;
    }

    private static boolean isPlainText(Column column) {
        return (column instanceof ConstColumn constant ? constant.single() : column) instanceof StringColumn;
    }
}
