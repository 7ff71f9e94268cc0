package io.millrace.formats.debezium;

import io.millrace.values.calendar.CivilDate;
import io.millrace.values.text.Integers;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.LocalTime;
import java.time.OffsetDateTime;

/** Parses the ISO 8601 texts that Debezium sends for timestamps. The usual form in UTC has a fast path. The class has no state. */
final class IsoTimes {
    private static final DigitPattern USUAL = new DigitPattern(
            "0000-00-00T00:00:00".getBytes(StandardCharsets.US_ASCII), _ -> true);
    private static final long DAY_SECONDS = 86_400;
    private static final int NANO_DIGITS = 9;

    private IsoTimes() {}

    /**
     * Parses an ISO timestamp, and returns it in units of 10^-scale seconds since 1970. PostgreSQL's {@code infinity}, and a time that 64
     * bits cannot hold, give the largest or smallest long.
     *
     * @throws DateTimeException if the bytes are no ISO timestamp
     */
    static long ticks(byte[] b, int from, int end, int scale) {
        long fraction = USUAL.isAt(b, from, end) && b[end - 1] == 'Z'
                ? fraction(b, from + USUAL.length(), end - 1, scale)
                : DecimalDigits.NONE;
        if (fraction == DecimalDigits.NONE) {
            return ticks(new String(b, from, end - from, StandardCharsets.ISO_8859_1), scale);
        }
        int year = 100 * pair(b, from) + pair(b, from + 2);
        if (!CivilDate.exists(year, pair(b, from + 5), pair(b, from + 8))) {
            throw new DateTimeException("there is no such day");
        }
        long day = CivilDate.epochDay(year, pair(b, from + 5), pair(b, from + 8));
        int second = LocalTime.of(pair(b, from + 11), pair(b, from + 14), pair(b, from + 17)).toSecondOfDay();
        return ticks(day * DAY_SECONDS + second, fraction, scale);
    }

    private static long ticks(String text, int scale) {
        if (text.matches("[+-]?infinity")) {
            return text.startsWith("-") ? Long.MIN_VALUE : Long.MAX_VALUE;
        }
        OffsetDateTime time = OffsetDateTime.parse(text);
        return ticks(time.toEpochSecond(), time.getNano() / Integers.powerOfTen(NANO_DIGITS - scale), scale);
    }

    private static long ticks(long seconds, long fraction, int scale) {
        long perSecond = Integers.powerOfTen(scale);
        long most = Long.MAX_VALUE / perSecond - 1;
        return seconds > most ? Long.MAX_VALUE : seconds < -most ? Long.MIN_VALUE : seconds * perSecond + fraction;
    }

    /**
     * Parses the fraction of a second, which is a point followed by digits, into units of 10^-scale seconds. No bytes give 0, and any other
     * text gives {@link DecimalDigits#NONE}.
     */
    private static long fraction(byte[] b, int from, int end, int scale) {
        if (from == end) {
            return 0;
        }
        long digits = b[from] == '.' ? DecimalDigits.valueOf(b, from + 1, end) : DecimalDigits.NONE;
        int missing = scale - (end - from - 1);
        return digits == DecimalDigits.NONE ? digits
                : missing >= 0 ? digits * Integers.powerOfTen(missing) : digits / Integers.powerOfTen(-missing);
    }

    private static int pair(byte[] b, int from) {
        return 10 * (b[from] - '0') + b[from + 1] - '0';
    }
}
