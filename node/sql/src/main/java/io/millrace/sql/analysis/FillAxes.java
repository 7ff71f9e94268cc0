package io.millrace.sql.analysis;

import io.millrace.sql.aggregate.AggregateUse;
import io.millrace.sql.analysis.binding.ConstantInterval;
import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.expression.Literals;
import io.millrace.sql.fill.FillAxis;
import io.millrace.sql.fill.FillScale;
import io.millrace.sql.fill.FillStride;
import io.millrace.sql.function.Argument;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Query;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/** Checks FROM, TO, STEP and STALENESS of one key, and turns them into positions. */
final class FillAxes {
    private final ExpressionBinder binder;
    private final Analyzer analyzer;
    private final OrderColumn key;
    private final DataType type;
    private final FillScale scale;
    private final int direction;

    FillAxes(ExpressionBinder binder, OrderColumn key) {
        this.binder = binder;
        this.analyzer = binder.scope().analyzer();
        this.key = key;
        this.type = TypeTraits.plain(key.slot().type());
        this.scale = new FillScale(type, key.descending());
        this.direction = key.descending() ? -1 : 1;
    }

    FillAxis bind(Query.Fill fill) {
        if (type.shape() instanceof Shape.OfWideInteger) {
            throw ExpressionBinder.notSupported("WITH FILL over a key of type " + type.text());
        }
        require(AggregateUse.isNumeric(type) || TimeType.isTime(type), "the key must be a number, a date or a time");
        require(fill.from() == null || fill.staleness() == null, "FROM and STALENESS cannot be used together");
        OptionalLong from = fill.from() == null ? OptionalLong.empty() : OptionalLong.of(position(fill.from()));
        long to = fill.to() == null ? FillScale.END : position(fill.to());
        from.ifPresent(start -> {
            require(scale.holds(start), "FROM does not fit the type");
            require(start <= to, "TO comes before FROM");
        });
        return new FillAxis(scale, from, to,
                fill.step() == null ? stride(BigDecimal.valueOf(direction), "STEP") : stride(fill.step(), "STEP"),
                fill.staleness() == null ? null : stride(fill.staleness(), "STALENESS"), key.nullsFirst());
    }

    private long position(Expression written) {
        Bound.Constant value = constant(written);
        if (TimeType.isTime(value.type()) && TimeType.isTime(type)
                && (value.type() instanceof DateType) == (type instanceof DateType)) {
            return scale.positionOf(converted(value, type).value(), 0);
        }
        BigDecimal number = number(value, written);
        require(number.signum() >= 0 || type.shape().isSigned(), "the bound " + number + " is negative");
        return scale.isFloating() ? scale.ofFloat(number.doubleValue()) : scale.positionOf(units(number));
    }

    private FillStride stride(Expression written, String clause) {
        ConstantInterval interval = ConstantInterval.of(written, binder);
        if (interval == null) {
            return stride(number(constant(written), written), clause);
        }
        require(TimeType.isTime(type), clause + " can be an interval only for dates and times");
        if (!interval.unit().isDayOrLonger()) {
            BigDecimal secondsPerUnit = BigDecimal
                    .valueOf(type instanceof DateType ? Duration.ofDays(1).toSeconds() : 1);
            return stride(interval.seconds().divide(secondsPerUnit, RoundingMode.DOWN), clause);
        }
        requireDirection(Long.signum(interval.count()), clause);
        Bound.Slot before = analyzer.newSlot(type, key.slot().name());
        Bound after = binder.calls()
                .call("add" + interval.unit().title() + "s",
                        List.of(before, Literals.of(Literal.IntegerLiteral.of(interval.count()))));
        return scale.calendarStride(value -> new Evaluator(before, value).evaluate(after));
    }

    private FillStride stride(BigDecimal step, String clause) {
        requireDirection(step.signum(), clause);
        if (scale.isFloating()) {
            return scale.floatStride(step.doubleValue());
        }
        long units = units(step).abs().min(BigInteger.valueOf(Long.MAX_VALUE)).longValue();
        require(units > 0, clause + " is too small for the type");
        return scale.integerStride(units);
    }

    private void requireDirection(int sign, String clause) {
        require(sign == direction, clause + (key.descending() ? " must be negative with DESC" : " must be positive"));
    }

    /** A number as the type stores it. */
    private BigInteger units(BigDecimal number) {
        return number.movePointRight(fractionDigits()).toBigInteger();
    }

    private int fractionDigits() {
        return type instanceof DecimalType decimal ? decimal.scale()
                : type instanceof DateTime64Type time ? time.precision() : 0;
    }

    private BigDecimal number(Bound.Constant value, Expression written) {
        boolean fits = scale.isFloating() || fractionDigits() > 0 || type instanceof DecimalType
                ? AggregateUse.isNumeric(value.type())
                : NumberRules.isInteger(value.type());
        require(fits && value.type() != BoolType.BOOL, QueryLine.of(written) + " has the type " + value.type().text());
        require(Double.isFinite(Cells.floating(converted(value, NumberType.FLOAT64).value(), 0)),
                QueryLine.of(written) + " is not finite");
        return new BigDecimal(new Argument(StringType.STRING, converted(value, StringType.STRING).value()).string());
    }

    private Bound.Constant constant(Expression written) {
        if (binder.bind(written) instanceof Bound.Constant value && !value.value().isNull(0)) {
            return converted(value, TypeTraits.plain(value.type()));
        }
        throw refusal(QueryLine.of(written) + " must be a constant other than NULL");
    }

    private Bound.Constant converted(Bound.Constant value, DataType to) {
        return (Bound.Constant) analyzer.cast(value, to);
    }

    private void require(boolean holds, String problem) {
        if (!holds) {
            throw refusal(problem);
        }
    }

    private UserException refusal(String problem) {
        return binder.scope()
                .error(ErrorCode.INVALID_WITH_FILL_EXPRESSION,
                        "WITH FILL over a key of type " + type.text() + ": " + problem);
    }
}
