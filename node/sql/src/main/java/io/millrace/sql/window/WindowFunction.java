package io.millrace.sql.window;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.values.column.Column;
import io.millrace.values.type.DataType;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A window function bound to its argument types and frame. The kernel gives a value for each row. */
public record WindowFunction(DataType declaredType, WindowFrame frame, Function<WindowRows, Column> kernel) {
    private static final Set<String> CHEAP_TO_MERGE = Set.of("count", "sum", "avg", "min", "max", "countIf", "sumIf");

    /**
     * An aggregate function over each row's frame.
     *
     * @param withoutNulls the same function over arguments that are not Nullable
     */
    public static WindowFunction of(String name, AggregateFunction aggregate, AggregateFunction withoutNulls,
            @Nullable WindowFrame written) {
        WindowFrame frame = written == null ? WindowFrame.DEFAULT : written;
        return new WindowFunction(aggregate.declaredType(), frame, rows -> {
            Optional<Column> slid = frame.isWhole() ? Optional.empty()
                    : SlidingAggregation.compute(withoutNulls, aggregate.type().isNullable(), rows);
            return slid.orElseGet(() -> new FrameAggregation(aggregate, rows).compute(frame.isGrowing(),
                    CHEAP_TO_MERGE.contains(name)));
        });
    }
}
