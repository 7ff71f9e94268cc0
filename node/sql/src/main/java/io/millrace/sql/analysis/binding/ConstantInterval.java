package io.millrace.sql.analysis.binding;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.function.time.TimeUnit;
import io.millrace.sql.syntax.Expression;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.number.NumberType;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/** {@code INTERVAL count unit}, known before the query runs. */
public record ConstantInterval(long count, TimeUnit unit) {
    private static final int NANO_DIGITS = 9;

    /** Null if the expression is something else. */
    public static @Nullable ConstantInterval of(Expression expression, ExpressionBinder binder) {
        Expression.FunctionCall call = binder.calls().intervalOf(expression);
        if (call != null && binder.scope()
                .analyzer()
                .cast(binder.bind(call.arguments().getFirst()), NumberType.INT64) instanceof Bound.Constant count) {
            return new ConstantInterval(LongInput.of(count.value(), true).at(0),
                    TimeUnit.of(call.name(), call.name().substring("toInterval".length())));
        }
        return null;
    }

    /** For weeks and shorter units. */
    public BigDecimal seconds() {
        return BigDecimal.valueOf(unit.nanos(), NANO_DIGITS).multiply(BigDecimal.valueOf(count));
    }
}
