package io.millrace.sql.aggregate;

import io.millrace.values.type.DataType;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An aggregate function bound to argument types.
 *
 * @param declaredType of the result, by the name that the user sees
 * @param layout equal for functions that can use each other's states
 * @param origin null if no other node can make it
 */
public record AggregateFunction(DataType declaredType, String layout, Supplier<Accumulator> accumulator,
        Division division, @Nullable AggregateOrigin origin) {
    public AggregateFunction(DataType declaredType, String layout, Supplier<Accumulator> accumulator,
            Division division) {
        this(declaredType, layout, accumulator, division, null);
    }

    public AggregateFunction(DataType declaredType, String layout, Supplier<Accumulator> accumulator) {
        this(declaredType, layout, accumulator, Division.ROWS);
    }

    /** The same under another name of its type. */
    public AggregateFunction declaredAs(DataType type) {
        return new AggregateFunction(type, layout, accumulator, division, origin);
    }

    public DataType type() {
        return declaredType.valueType();
    }

    public Accumulator newAccumulator() {
        return accumulator.get();
    }
}
