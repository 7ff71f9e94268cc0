package io.millrace.values.input;

import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Integers;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.TimeOverflow;
import io.millrace.values.type.DataType;
import io.millrace.values.type.time.DateType;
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
    /** Whether what does not fit becomes the edge of the range, which CAST does not always give. */
    private final boolean storesEdge;

    TimeRoute(DataType from, TimeType to, FormatSettings settings) {
        this.from = from;
        this.guard = new TimeGuard(to, settings);
        this.fitting = TimeRange.ofCast(from, to, settings.zone());
        this.isFloat = from.shape() instanceof Shape.OfFloat;
        this.isSigned = from.shape().isSigned();
        this.scale = from instanceof TimeType ? 0 : from.scale();
        this.unit = from.shape().widthBytes() > Long.BYTES ? 1 : Integers.powerOfTen(scale);
        // CAST lets a Date32 hold any day of a time, but input stops at 2299.
        this.storesEdge = guard.overflow() == TimeOverflow.SATURATE
                || to == DateType.DATE32 && from instanceof TimeType;
    }

    /** Zero stands for "no time". It always fits, although west of Greenwich its day is the one before 1970. */
    boolean fits(long bits) {
        return isFloat ? fits(Double.longBitsToDouble(bits))
                : fitting.holds(unit == 1 ? bits : bits / unit) && (isSigned || bits >= 0) || bits == 0;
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
        if (isFloat) {
            double value = Double.longBitsToDouble(bits);
            return !Double.isNaN(value) && tryAppendEdge(value < 0, out);
        }
        return tryAppendEdge(isSigned && bits < fitting.least(), out);
    }

    /** The same for a decimal of more than 64 bits, which may also fit. */
    boolean tryAppendEdge(BigInteger unscaled, ColumnBuilder out) {
        BigDecimal value = new BigDecimal(unscaled, scale);
        if (fits(value.doubleValue())) {
            return false;
        }
        report(value::toPlainString);
        return tryAppendEdge(value.signum() < 0, out);
    }

    private boolean tryAppendEdge(boolean isBelow, ColumnBuilder out) {
        if (storesEdge) {
            Append.bits(out, isBelow ? guard.range().least() : guard.range().most());
        }
        return storesEdge;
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
