package io.millrace.values.type.time;

import io.millrace.values.calendar.CivilDate;
import io.millrace.values.calendar.ZoneClock;
import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ExactValues;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.Integers;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.TimeOverflow;
import io.millrace.values.type.FixedWidthReader;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;

/**
 * DateTime, and DateTime64, whose surplus digits are dropped. A number of 13, 16 or 19 digits is no DateTime in seconds, but in
 * milli-, micro- or nanoseconds.
 */
final class DateTimeReader extends FixedWidthReader {
    private static final long MAX_SECONDS = 0xFFFF_FFFFL;
    private static final long DAY_SECONDS = 86_400;
    /** So many characters are always a long. */
    private static final int SAFE_LENGTH = 18;

    /** Digits after the point; -1 for DateTime. */
    private final int precision;
    private final ZoneClock clock;
    private final DateTimeText text;
    private final TimeGuard guard;

    DateTimeReader(ReadContext context, ColumnBuilder to, TimeType type) {
        super(context, to, type);
        this.precision = type instanceof DateTime64Type t ? t.precision() : -1;
        this.clock = context.clock(TimeType.ownZone(type));
        this.guard = new TimeGuard(type, context.settings);
        this.text = new DateTimeText(context, clock, guard);
    }

    @Override
    public int bare(byte[] b, int p, int end) {
        int afterZero = p < end && b[p] == '0' ? ZeroDate.end(b, p, end) : -1;
        if (afterZero >= 0) {
            Append.bits(to, 0);
            isAbsent = true;
            return afterZero;
        }
        int q = text.read(b, p, end, precision >= 0);
        appendRead(b, p, q);
        return q;
    }

    private void appendRead(byte[] b, int from, int endExclusive) {
        if (precision < 0) {
            appendSeconds(text.seconds, b, from, endExclusive);
            return;
        }
        if (context.isExact && text.fractionDigits > precision
                && text.fraction % Integers.powerOfTen(text.fractionDigits - precision) != 0) {
            throw ExactValues.refused(b, from, endExclusive, "has more digits than " + typeName() + " keeps");
        }
        long fraction = text.fractionDigits > precision
                ? text.fraction / Integers.powerOfTen(text.fractionDigits - precision)
                : text.fraction * Integers.powerOfTen(precision - text.fractionDigits);
        long unit = Integers.powerOfTen(precision);
        long high = Math.multiplyHigh(text.seconds, unit);
        long ticks = text.seconds * unit;
        if (high != ticks >> 63 || ticks > Long.MAX_VALUE - fraction) {
            Append.bits(to, edgeOfTicks(b, from, endExclusive));
        } else {
            Append.bits(to, ticks + fraction);
        }
    }

    /** For a time whose ticks need more than 64 bits. */
    private long edgeOfTicks(byte[] b, int from, int endExclusive) {
        if (guard.overflow() == TimeOverflow.IGNORE) {
            throw new ParseFailure(ErrorCode.DECIMAL_OVERFLOW, "Decimal math overflow", endExclusive);
        }
        if (context.isExact || !isPlaceholder(text.seconds)) {
            if (guard.overflow() == TimeOverflow.THROW) { // with ClickHouse's code
                throw new ParseFailure(ErrorCode.DECIMAL_OVERFLOW,
                        guard.isOutOfRange(TimeGuard.shown(b, from, endExclusive)) + guard.advice(), endExclusive);
            }
            outOfRange(b, from, endExclusive);
        }
        // Whole seconds, as CAST of a number gives them.
        long unit = Integers.powerOfTen(precision);
        return (text.seconds < 0 ? Long.MIN_VALUE : Long.MAX_VALUE) / unit * unit;
    }

    private void appendSeconds(long seconds, byte[] b, int from, int endExclusive) {
        // The zero of DateTime, printed in UTC, is before 1970 for a reader further east.
        if (seconds >>> Integer.SIZE != 0 && !isPlaceholder(seconds) && seconds != clock.toUnix(0)) {
            outOfRange(b, from, endExclusive);
        }
        Append.bits(to, Math.clamp(seconds, 0, MAX_SECONDS));
    }

    /** An offset may have moved the last hours of 9999, or the first of the year 0, over the turn of the year. */
    private static boolean isPlaceholder(long seconds) {
        long day = Math.floorDiv(seconds, DAY_SECONDS);
        return TimeGuard.isPlaceholder(CivilDate.of(day).year())
                || TimeGuard.isPlaceholder(CivilDate.of(day - Long.signum(day)).year());
    }

    private void outOfRange(byte[] b, int from, int endExclusive) {
        guard.outOfRange(() -> TimeGuard.shown(b, from, endExclusive), endExclusive);
    }

    @Override
    public int json(byte[] b, int p, int end) {
        if (p < end && b[p] == '"') {
            if (precision < 0 && text.readQuoted(b, p + 1, end)) {
                appendSeconds(text.seconds, b, p + 1, p + 20);
                return p + 21;
            }
            return JsonScan.expect('"', b, bare(b, p + 1, end), end);
        }
        return number(b, p, end);
    }

    private int number(byte[] b, int p, int end) {
        int q = Integers.read(b, p, end, true);
        if (context.isExact) {
            throw ExactValues.refused(b, p, q, "is not a time in quotes");
        }
        long value = Integers.sum(b, p, q);
        if (q - p > SAFE_LENGTH && guard.overflow() != TimeOverflow.IGNORE && hasWrapped(value, b, p, q)) {
            outOfRange(b, p, q);
            Append.bits(to, b[p] == '-' ? guard.range().least() : guard.range().most());
        } else if (precision < 0) {
            appendSeconds(DateTimeText.seconds(value, q - p), b, p, q);
        } else {
            Append.bits(to, guard.number(value, q));
        }
        return q;
    }

    /** Whether the digits are more than a long holds; {@code value} is what was left of them. */
    private static boolean hasWrapped(long value, byte[] b, int from, int endExclusive) {
        int first = from;
        while (first < endExclusive && (b[first] == '0' || !JsonScan.isDigit(b[first]))) {
            first++;
        }
        int digits = endExclusive - first;
        return digits > SAFE_LENGTH + 1 || digits > SAFE_LENGTH && value < 0 != (b[from] == '-');
    }

    @Override
    public int quoted(byte[] b, int p, int end) {
        if (p < end && b[p] == '\'') {
            return JsonScan.expect('\'', b, bare(b, p + 1, end), end);
        }
        return number(b, p, end);
    }

    @Override
    public int csv(byte[] b, int p, int end) {
        // What best effort could take for part of the time must not run into the next field.
        int from = context.field.csv(b, p, end);
        FieldText f = context.field;
        int endOfText = f.from + f.length;
        int q = bare(f.source, f.from, endOfText);
        if (q != endOfText) {
            throw ParseFailure.expected(String.valueOf((char) f.delimiter()), f.source, q, endOfText);
        }
        return from;
    }

    @Override
    public boolean saysType() {
        return precision < 0;
    }

    /** A number with a fraction counts seconds. An integer counts ticks, unless it looks like a Unix time in another unit. */
    @Override
    public boolean extract(JsonKind kind, byte[] b, int from, int endExclusive) {
        if (kind != JsonKind.NUMBER) {
            return kind == JsonKind.STRING && super.extract(kind, b, from, endExclusive);
        }
        boolean isInteger = Integers.isInteger(b, from, endExclusive);
        int digits = b[from] == '-' ? 0 : Integers.read(b, from, endExclusive, false) - from;
        boolean isSeconds = digits == 9 || digits == 10;
        if (precision < 0 && (!isInteger || b[from] == '-')) {
            return isSeconds && super.extract(kind, b, from, endExclusive);
        }
        if (digits > 19) {
            return false;
        }
        boolean isUnixTime = isSeconds || digits == 13 || digits == 16 || digits == 19;
        if (isInteger && isUnixTime && precision >= 0 && digits != 10 + precision) {
            return super.extract(kind, b, from, endExclusive);
        }
        if (isInteger) {
            number(b, from, endExclusive);
            return true;
        }
        return fractionalSeconds(new String(b, from, endExclusive - from, StandardCharsets.ISO_8859_1));
    }

    private boolean fractionalSeconds(String number) {
        try {
            double ticks = Double.parseDouble(number) * (double) Integers.powerOfTen(precision);
            boolean fits = Math.abs(ticks) < 0x1p63;
            if (fits) {
                // Not from the double, which has lost digits: 1.005 would become 1.004.
                Append.bits(to,
                        Math.abs(ticks) < 0.5 ? 0 : new BigDecimal(number).scaleByPowerOfTen(precision).longValue());
            }
            return fits;
        } catch (NumberFormatException e) {
            return false; // such as 1.2.3
        }
    }
}
