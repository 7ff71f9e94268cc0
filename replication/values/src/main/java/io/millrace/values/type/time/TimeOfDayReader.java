package io.millrace.values.type.time;

import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.Integers;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.type.FixedWidthReader;
import java.nio.charset.StandardCharsets;

/**
 * Time and Time64 in ClickHouse's forms: {@code [-]H:MM:SS} with up to three digits of hours, {@code M:SS} and {@code S}; for Time64
 * with a fraction. In JSON and in literals, an integer without quotes is the number of ticks.
 */
final class TimeOfDayReader extends FixedWidthReader {
    private static final int SHOWN_BYTES = 20;
    private static final int MAX_TICK_DIGITS = 18;

    private final TimeOfDayType type;
    private long ticks;

    TimeOfDayReader(ReadContext context, ColumnBuilder to, TimeOfDayType type) {
        super(context, to, type);
        this.type = type;
    }

    private int parse(byte[] b, int start, int end) {
        boolean isNegative = start < end && b[start] == '-';
        int first = isNegative ? start + 1 : start;
        int p = Integers.afterDigits(b, first, end);
        if (p == first) {
            throw bad(ErrorCode.CANNOT_PARSE_DATETIME, "expected HH:MM:SS", b, start, end);
        }
        int firstDigits = p - first;
        long seconds = Integers.sum(b, first, p);
        int colons = 0;
        while (colons < 2 && p < end && b[p] == ':') {
            if (Integers.afterDigits(b, p + 1, end) != p + 3 || b[p + 1] > '5') {
                throw bad(ErrorCode.CANNOT_PARSE_TEXT, "minutes and seconds go from 00 to 59", b, start, end);
            }
            seconds = 60 * seconds + Integers.sum(b, p + 1, p + 3);
            p += 3;
            colons++;
        }
        if (firstDigits > (colons == 2 ? 3 : 2)) {
            throw bad(ErrorCode.CANNOT_PARSE_TEXT, "expected HH:MM:SS, up to 999:59:59", b, start, end);
        }
        ticks = seconds * type.ticksPerSecond();
        if (type.isWide() && p < end && b[p] == '.') {
            int last = Integers.afterDigits(b, p + 1, end);
            int kept = Math.min(type.scale(), last - p - 1);
            ticks += Integers.sum(b, p + 1, p + 1 + kept) * Integers.powerOfTen(type.scale() - kept);
            p = last;
        }
        ticks = isNegative ? -ticks : ticks;
        return p;
    }

    /** Its position is the end of the value, so that a stream that was cut inside a time waits for the rest. */
    private ParseFailure bad(ErrorCode code, String why, byte[] b, int start, int end) {
        int p = start;
        while (p < end && "\"',\t\r\n".indexOf(b[p]) < 0) {
            p++;
        }
        return new ParseFailure(code,
                "Cannot parse " + type.text() + " from '" + ParseFailure.shown(b, start, p, SHOWN_BYTES) + "': " + why,
                p);
    }

    @Override
    public int bare(byte[] b, int p, int end) {
        int after = parse(b, p, end);
        Append.bits(to, ticks);
        return after;
    }

    @Override
    public int json(byte[] b, int p, int end) {
        return textOrTicks('"', b, p, end);
    }

    @Override
    public int quoted(byte[] b, int p, int end) {
        return textOrTicks('\'', b, p, end);
    }

    private int textOrTicks(char quote, byte[] b, int p, int end) {
        if (p >= end) {
            throw ParseFailure.afterEnd(p);
        }
        int after;
        if (b[p] == quote) {
            after = JsonScan.expect(quote, b, parse(b, p + 1, end), end);
        } else {
            int first = b[p] == '-' ? p + 1 : p;
            after = Integers.afterDigits(b, first, end);
            if (after == first) {
                throw bad(ErrorCode.CANNOT_PARSE_DATETIME, "expected a string or an integer", b, p, end);
            }
            ticks = Integers.sum(b, p, after);
            if (after - first > MAX_TICK_DIGITS || Math.abs(ticks) > type.maxTicks()) {
                throw new ParseFailure(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                        TimeOfDayCasts.outOfRange(ParseFailure.shown(b, p, after, SHOWN_BYTES), type), p);
            }
        }
        Append.bits(to, ticks);
        return after;
    }

    /** Here a number is seconds, as in ClickHouse. */
    @Override
    public boolean extract(JsonKind kind, byte[] b, int from, int endExclusive) {
        if (kind != JsonKind.NUMBER) {
            return kind == JsonKind.STRING && super.extract(kind, b, from, endExclusive);
        }
        double seconds = Double.parseDouble(new String(b, from, endExclusive - from, StandardCharsets.US_ASCII));
        Append.bits(to, TimeOfDayCasts.ticksOf(seconds, type));
        return true;
    }
}
