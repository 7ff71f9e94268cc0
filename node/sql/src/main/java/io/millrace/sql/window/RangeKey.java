package io.millrace.sql.window;

import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.Shape;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.time.DateTime64Type;
import org.jspecify.annotations.Nullable;

/** The sorted ORDER BY column of a RANGE frame with an offset. Immutable. */
public final class RangeKey {
    private final Column column;
    private final Column values;
    private final @Nullable DoubleInput floats;
    private final boolean isSigned;
    private final int direction;

    /** @param column full, without a dictionary */
    public RangeKey(Column column, DataType type, boolean descending) {
        DataType plain = TypeTraits.plain(type);
        this.column = column;
        this.values = ColumnShapes.withoutNulls(column);
        this.floats = NumberRules.isFloating(plain) ? DoubleInput.of(values, plain) : null;
        this.isSigned = plain.shape().isSigned();
        this.direction = descending ? -1 : 1;
    }

    /** Whether a whole offset can be added to the stored values. */
    public static boolean accepts(DataType type) {
        DataType plain = TypeTraits.plain(type);
        return NumberRules.isFloating(plain) || (plain.shape() instanceof Shape.OfInteger
                && !(plain instanceof DecimalType || plain instanceof DateTime64Type));
    }

    /** NULL and NaN are out of reach of every offset. */
    boolean isMissing(int row) {
        return Cells.isNullOrNan(column, row);
    }

    /** Whether a row is before (negative), at or after the place that is {@code offset} away from a row of the same partition. */
    int compare(int row, int current, long offset) {
        int side = Integer.compare(row, current);
        if (isMissing(row)) {
            return side;
        }
        if (floats != null) {
            return direction * Integer
                    .signum(Double.compare(floats.at(row) + 0.0, floats.at(current) + (double) (direction * offset)));
        }
        long distance = (Cells.integer(values, row, isSigned) - Cells.integer(values, current, isSigned)) * side
                * direction;
        boolean hasOverflown = distance < 0;
        return hasOverflown ? side : Long.compare(distance * side, offset);
    }
}
