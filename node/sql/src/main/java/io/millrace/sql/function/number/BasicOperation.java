package io.millrace.sql.function.number;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Resolved;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.number.NumberType;
import java.util.List;

/** The operations that queries use most. Their loops make no call for each row, which would cost more than the operation. */
enum BasicOperation {
    PLUS, MINUS, MULTIPLY, DIVIDE;

    /** @param type of the result; floating for {@link #DIVIDE} */
    Resolved resolve(NumberType type, List<Argument> a) {
        DataType left = a.get(0).type();
        DataType right = a.get(1).type();
        return new Resolved(type, (columns, n) -> type.isFloating()
                ? ColumnShapes.ofDoubles(type,
                        apply(DoubleInput.of(columns[0], left), DoubleInput.of(columns[1], right), n), n)
                : ColumnShapes.ofLongs(type, apply(LongInput.of(columns[0], left), LongInput.of(columns[1], right), n),
                        n));
    }

    private long[] apply(LongInput x, LongInput y, int rowCount) {
        long[] out = new long[rowCount];
        for (int i = 0; i < rowCount; i++) {
            long left = x.at(i);
            long right = y.at(i);
            out[i] = this == PLUS ? left + right : this == MINUS ? left - right : left * right;
        }
        return out;
    }

    private double[] apply(DoubleInput x, DoubleInput y, int rowCount) {
        double[] out = new double[rowCount];
        for (int i = 0; i < rowCount; i++) {
            double left = x.at(i);
            double right = y.at(i);
            out[i] = this == PLUS ? left + right
                    : this == MINUS ? left - right : this == MULTIPLY ? left * right : left / right;
        }
        return out;
    }
}
