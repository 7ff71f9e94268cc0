package io.millrace.sql.window;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.values.column.Column;
import io.millrace.values.type.DataType;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A window function bound to its argument types and frame. The kernel gives a value for each row. */
public record WindowFunction(DataType declaredType, WindowFrame frame, Function<WindowRows, Column> kernel) {
    /**
     * An aggregate function over each row's frame.
     *
     * @param withoutNulls the same function over arguments that are not Nullable
     */
    public static WindowFunction of(AggregateFunction aggregate, AggregateFunction withoutNulls,
            @Nullable WindowFrame written) {
        WindowFrame frame = written == null ? WindowFrame.DEFAULT : written;
        return new WindowFunction(aggregate.declaredType(), frame, rows -> {
            Optional<Column> slid = frame.isWhole() ? Optional.empty()
                    : SlidingAggregation.compute(withoutNulls, aggregate.type().isNullable(), rows);
            return slid.orElseGet(() -> new FrameAggregation(aggregate, rows).compute(frame.isGrowing()));
        });
    }
}
