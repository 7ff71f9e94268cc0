package io.millrace.sql.aggregate;

import io.millrace.values.type.DataType;
import java.util.function.Supplier;

/**
 * An aggregate function bound to argument types.
 *
 * @param declaredType of the result, by the name that the user sees
 * @param layout equal for functions that can use each other's states
 */
public record AggregateFunction(DataType declaredType, String layout, Supplier<Accumulator> accumulator,
        Division division) {
    public AggregateFunction(DataType declaredType, String layout, Supplier<Accumulator> accumulator) {
        this(declaredType, layout, accumulator, Division.ROWS);
    }

    public DataType type() {
        return declaredType.valueType();
    }

    public Accumulator newAccumulator() {
        return accumulator.get();
    }
}
