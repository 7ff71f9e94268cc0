package io.millrace.sql.aggregate;

import io.millrace.values.type.DataType;
import java.util.function.Supplier;

/**
 * An aggregate function bound to argument types.
 *
 * @param ofNothing what it answers for no rows is not NULL even when its arguments are Nullable (count, uniq, groupArray)
 */
public record AggregateFunction(DataType type, boolean ofNothing, Supplier<Accumulator> accumulator) {
    public AggregateFunction(DataType type, Supplier<Accumulator> accumulator) {
        this(type, false, accumulator);
    }
}
