package io.millrace.values.input;

import io.millrace.values.cast.Casts;
import io.millrace.values.column.Append;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.DoubleColumnBuilder;
import io.millrace.values.column.FloatColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.column.WideIntegers;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Integers;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.ValueCast;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.time.TimeType;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/** The way of numbers or times of one source type into one plain target type. Owned by one thread. */
final class InputRoute {
    private final DataType from;
    private final DataType to;
    private final ZoneId zone;
    private final @Nullable ValueCast fast;
    private final ColumnBuilder source;
    private final boolean isFloat;
    private final boolean isSigned;
    /** Stored units in one whole number. */
    private final long unit;
    private final boolean checksRange;
    private final boolean takesNegatives;
    /** Bits of the target without its sign. */
    private final int magnitudeBits;
    private final @Nullable TimeRoute times;
    private @Nullable Conversion cast;

    /** @param scale digits after the point in the integers that {@link #append(long, ColumnBuilder)} gets */
    InputRoute(DataType from, int scale, DataType to, FormatSettings settings) {
        this.from = from;
        this.to = to;
        this.zone = settings.zone();
        this.fast = from.shape().widthBytes() <= Long.BYTES ? to.valueCastFrom(from, zone) : null;
        this.source = from.newBuilder(1);
        this.isFloat = from.shape() instanceof Shape.OfFloat;
        this.isSigned = from.shape().isSigned();
        this.unit = Integers.powerOfTen(scale);
        this.checksRange = to.isWholeNumber()
                && !settings.wrapsIntegers();
        this.takesNegatives = to.shape().isSigned();
        this.magnitudeBits = to.shape().widthBytes() * 8 - (takesNegatives ? 1 : 0);
        this.times = to instanceof TimeType time ? new TimeRoute(from, time, settings) : null;
    }

    /** @param bits as {@link ValueCast} takes them */
    void append(long bits, ColumnBuilder out) {
        if (times != null && !times.fits(bits) && times.tryAppendEdge(bits, out)) {
            return;
        }
        boolean isAllowed = !checksRange || isInRange(bits);
        if (isAllowed && fast != null && fast.append(bits, out)) {
            return;
        }
        source.clear();
        switch (source) {
            case FloatColumnBuilder floats -> floats.append((float) Double.longBitsToDouble(bits));
            case DoubleColumnBuilder doubles -> doubles.append(Double.longBitsToDouble(bits));
            default -> Append.bits(source, bits);
        }
        cast(isAllowed, out);
    }

    /** A wide decimal, little-endian. CAST never wraps these. */
    void append(byte[] wide, ColumnBuilder out) {
        source.clear();
        Append.bytes(source, wide, 0, wide.length);
        if (times == null || !times.tryAppendEdge(WideIntegers.at(source.build(), 0), out)) {
            cast(true, out);
        }
    }

    private boolean isInRange(long bits) {
        if (isFloat) {
            double value = Double.longBitsToDouble(bits);
            double limit = Math.scalb(1.0, magnitudeBits);
            return value < limit && Math.ceil(value) >= (takesNegatives ? -limit : 0);
        }
        long whole = unit == 1 ? bits : bits / unit;
        boolean isNegative = isSigned && whole < 0;
        return (takesNegatives || !isNegative)
                && Long.SIZE - Long.numberOfLeadingZeros(isNegative ? ~whole : whole) <= magnitudeBits;
    }

    private void cast(boolean isAllowed, ColumnBuilder out) {
        Column value = source.build();
        Column converted;
        try {
            if (cast == null) {
                cast = Casts.of(from, to, zone);
            }
            converted = cast.apply(value);
        } catch (UserException e) {
            throw new UserException(e.code(), "Value " + text(value) + ": " + e.getMessage(), e);
        }
        if (!isAllowed) {
            throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                    "Value " + text(value) + " is out of range of type " + to.text()
                            + " (input_format_integer_overflow = 'wrap' cuts it off)");
        }
        out.appendFrom(converted, 0);
    }

    private String text(Column value) {
        ByteSink text = new ByteSink(64);
        new ValueText(from, FormatSettings.defaults(zone)).writeLiteral(value, 0, text);
        return text.copyString();
    }
}
