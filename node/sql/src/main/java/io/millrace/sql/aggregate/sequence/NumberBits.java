package io.millrace.sql.aggregate.sequence;

import io.millrace.sql.aggregate.AggregateUse;
import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.function.Kernels;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;

/** Arithmetic on numbers of one type that are kept in a long: integers as they are, floats as the bits of a double. */
record NumberBits(NumberType type) {
    static boolean takes(DataType type) {
        return NumberRules.number(type) != null || type == DateType.DATE || type instanceof DateTimeType;
    }

    static NumberBits of(AggregateUse use, int argument) {
        DataType type = use.types().get(argument);
        if (!takes(type)) {
            throw use.illegal(type);
        }
        return new NumberBits(
                type instanceof NumberType number ? number : NumberRules.integer(false, TypeTraits.widthBytes(type)));
    }

    /** The values of a column, by row. */
    Kernels.RowToLong rows(Column column, DataType columnType) {
        if (!type.isFloating()) {
            return LongInput.of(column, columnType)::at;
        }
        DoubleInput in = DoubleInput.of(column, columnType);
        return row -> Double.doubleToLongBits(in.at(row));
    }

    boolean isLess(long a, long b) {
        if (type.isFloating()) {
            return Double.longBitsToDouble(a) < Double.longBitsToDouble(b);
        }
        return type.isSigned() ? a < b : Long.compareUnsigned(a, b) < 0;
    }

    /** A total order, with NaN last. */
    int compare(long a, long b) {
        if (type.isFloating()) {
            return Double.compare(Double.longBitsToDouble(a) + 0.0, Double.longBitsToDouble(b) + 0.0);
        }
        return type.isSigned() ? Long.compare(a, b) : Long.compareUnsigned(a, b);
    }

    long plus(long a, long b) {
        return type.isFloating() ? Double.doubleToLongBits(Double.longBitsToDouble(a) + Double.longBitsToDouble(b))
                : a + b;
    }

    long minus(long a, long b) {
        return plus(a, type.isFloating() ? b ^ Long.MIN_VALUE : -b);
    }

    void write(long value, ByteSink out) {
        if (type.isFloating()) {
            StateBytes.putFloating(out, Double.longBitsToDouble(value), type.widthBytes());
        } else {
            out.putLittleEndian(value, type.widthBytes());
        }
    }

    long read(StateInput in) {
        return type.isFloating() ? Double.doubleToLongBits(in.floating(type.widthBytes()))
                : in.integer(type.widthBytes(), type.isSigned());
    }

    Column column(int rowCount, Kernels.RowToLong values) {
        return type.isFloating() ? Kernels.doubles(type, rowCount, row -> Double.longBitsToDouble(values.apply(row)))
                : Kernels.longs(type, rowCount, values);
    }
}
