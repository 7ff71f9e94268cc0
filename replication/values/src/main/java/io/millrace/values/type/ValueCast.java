package io.millrace.values.type;

import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import java.util.function.LongUnaryOperator;

/** A cast of one value that allocates nothing: the fast way of typed input. Owned by one thread. */
@FunctionalInterface
public interface ValueCast {
    /**
     * @param bits the integer that the source type stores; of a float, the bits of it as a double
     * @param to a builder of the target type, or of a dictionary over it
     * @return false, with nothing appended, to leave the value to CAST, which also reports errors
     */
    boolean append(long bits, ColumnBuilder to);

    /** For a target that is stored as an integer and takes every value. */
    static ValueCast ofBits(LongUnaryOperator convert) {
        return (bits, to) -> {
            Append.bits(to, convert.applyAsLong(bits));
            return true;
        };
    }
}
