package io.millrace.values.input;

import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Integers;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.TimeOverflow;
import io.millrace.values.type.DataType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.TimeGuard;
import io.millrace.values.type.time.TimeRange;
import io.millrace.values.type.time.TimeType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.function.Supplier;

/** Finds the values that an {@link InputRoute} would move to the edge of a date or time type. Owned by one thread. */
final class TimeRoute {
    private final DataType from;
    private final TimeGuard guard;
    private final TimeRange fitting;
    private final boolean isFloat;
    private final boolean isSigned;
    /** Digits after the point of a number. */
    private final int scale;
    private final long unit;
    /** CAST only changes the unit between these, and knows no edge. */
    private final boolean isBetweenInstants;

    TimeRoute(DataType from, TimeType to, FormatSettings settings) {
        this.from = from;
        this.guard = new TimeGuard(to, settings);
        this.fitting = TimeRange.ofCast(from, to, settings.zone());
        this.isFloat = from.shape() instanceof Shape.OfFloat;
        this.isSigned = from.shape().isSigned();
        this.scale = from instanceof TimeType ? 0 : from.scale();
        this.unit = from.shape().widthBytes() > Long.BYTES ? 1 : Integers.powerOfTen(scale);
        this.isBetweenInstants = from instanceof DateTime64Type && to instanceof DateTime64Type;
    }

    boolean fits(long bits) {
        return isFloat ? fits(Double.longBitsToDouble(bits))
                : fitting.holds(unit == 1 ? bits : bits / unit) && (isSigned || bits >= 0);
    }

    private boolean fits(double value) {
        return value > fitting.least() - 1.0 && value < fitting.most() + 1.0;
    }

    /**
     * Reports a value that does not fit.
     *
     * @return false to leave the value to CAST
     */
    boolean tryAppendEdge(long bits, ColumnBuilder out) {
        report(() -> text(bits));
        boolean isBeyondLong = !isFloat && !isSigned && bits < 0;
        if (!isBetweenInstants && !isBeyondLong || guard.overflow() != TimeOverflow.SATURATE) {
            return false;
        }
        Append.bits(out, bits < 0 && isSigned ? guard.range().least() : guard.range().most());
        return true;
    }

    /** For a decimal of more than 64 bits. */
    void check(BigInteger unscaled) {
        BigDecimal value = new BigDecimal(unscaled, scale);
        if (!fits(value.doubleValue())) {
            report(value::toPlainString);
        }
    }

    private void report(Supplier<String> value) {
        try {
            guard.outOfRange(value, 0);
        } catch (ParseFailure e) {
            throw e.toUser();
        }
    }

    private String text(long bits) {
        if (from instanceof TimeType time) {
            return TimeGuard.shown(time, bits);
        }
        if (isFloat) {
            double value = Double.longBitsToDouble(bits);
            return Double.isFinite(value) ? BigDecimal.valueOf(value).stripTrailingZeros().toPlainString()
                    : Double.toString(value);
        }
        return isSigned ? BigDecimal.valueOf(bits, scale).toPlainString() : Long.toUnsignedString(bits);
    }
}
