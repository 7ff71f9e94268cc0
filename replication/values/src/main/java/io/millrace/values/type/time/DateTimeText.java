package io.millrace.values.type.time;

import io.millrace.values.calendar.CivilDate;
import io.millrace.values.calendar.ZoneClock;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.DateTimeInput;
import io.millrace.values.text.ExactValues;
import io.millrace.values.text.Integers;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.TimeOverflow;
import java.util.Arrays;

/**
 * Reads a time of day with date, or unix time. The usual {@code YYYY-MM-DD hh:mm:ss} takes the short way; what differs goes by
 * {@code date_time_input_format}. Owned by one thread.
 */
final class DateTimeText {
    private static final long DAY_SECONDS = 86_400;
    /** A text of fewer digits is no unix time. */
    private static final int MIN_UNIX_DIGITS = 5;
    /** Nanoseconds have them all; a number of so many may be no long any more. */
    private static final int MAX_UNIX_DIGITS = 19;
    /** The calendar repeats after 400 years. */
    private static final long ERA_SECONDS = 146_097 * DAY_SECONDS;
    private static final int MAX_TEXT_BYTES = 64;

    private final ZoneClock clock;
    private final TimeGuard guard;
    private final DateTimeInput input;
    private final boolean isExact;
    private final BestEffort bestEffort;
    private final CanonicalTime canonical = new CanonicalTime();
    /** Whether the text that is being read has a day or a time of day that does not exist. */
    private boolean isUnreal;
    /** Unix seconds of the last read. */
    long seconds;
    /** Digits after the point: at most {@code fractionDigits} of them count; zero when there were none. */
    long fraction;
    int fractionDigits;

    DateTimeText(ReadContext context, ZoneClock clock, TimeGuard guard) {
        this.clock = clock;
        this.guard = guard;
        this.input = context.settings.dateTimeInput();
        this.isExact = context.isExact;
        this.bestEffort = new BestEffort(clock, input == DateTimeInput.BEST_EFFORT_US, context.settings.clock());
    }

    /** {@code withFraction}: digits after a point belong to the value; else they end it, or are dropped. */
    int read(byte[] b, int p, int end, boolean withFraction) {
        isUnreal = false;
        int q = readAny(b, p, end, withFraction);
        if (isUnreal) {
            guard.doesNotExist(b, p, q);
        }
        return q;
    }

    private int readAny(byte[] b, int p, int end, boolean withFraction) {
        fraction = 0;
        fractionDigits = 0;
        int q = p + 19;
        if (q <= end && canonical(b, p)) {
            byte c = q < end ? b[q] : 0;
            if (c == '"' || c == '\'' || c == 0 || c == '\t' || c == '\n' || c == ',') {
                return q;
            }
            if (c == '.' && withFraction) {
                int f = fraction(b, q + 1, end);
                if (input == DateTimeInput.BASIC || f >= end || b[f] == '"' || b[f] == '\'') {
                    return f;
                }
                fraction = 0;
                fractionDigits = 0;
            } else if (input == DateTimeInput.BASIC) {
                return q;
            }
        } else if (isExact) {
            ExactValues.checkDate(b, p, end);
        }
        return input == DateTimeInput.BASIC ? basic(b, p, end, withFraction) : bestEffort(b, p, end);
    }

    /** Whether the canonical form and a closing quote stand there: sets the seconds alone. */
    boolean readQuoted(byte[] b, int p, int end) {
        return p + 20 <= end && b[p + 19] == '"' && canonical(b, p);
    }

    /** Whether 19 bytes are a time in the canonical form that exists; sets the seconds. */
    private boolean canonical(byte[] b, int p) {
        if (!canonical.read(b, p)) {
            return false;
        }
        seconds = clock.toUnix(canonical.localSeconds());
        return true;
    }

    /** Seconds of a number that may count milli-, micro- or nanoseconds, as so many digits can be no seconds. */
    static long seconds(long number, int digitCount) {
        return switch (digitCount) {
            case 13, 16, 19 -> number / Integers.powerOfTen(digitCount - 10);
            default -> number;
        };
    }

    private static boolean digits(byte[] b, int p, int count) {
        for (int i = 0; i < count; i++) {
            if (!JsonScan.isDigit(b[p + i])) {
                return false;
            }
        }
        return true;
    }

    private static int two(byte[] b, int p) {
        return (b[p] - '0') * 10 + b[p + 1] - '0';
    }

    private int fraction(byte[] b, int p, int end) {
        int q = p;
        while (q < end && JsonScan.isDigit(b[q])) {
            if (fractionDigits < 18) {
                fraction = fraction * 10 + (b[q] - '0');
                fractionDigits++;
            }
            q++;
        }
        return q;
    }

    private int bestEffort(byte[] b, int p, int end) {
        int q;
        if (guard.overflow() != TimeOverflow.IGNORE && isOfYearZero(b, p, end)) {
            // Best effort takes the year 0 for a missing year, and puts in the present one. So it is shown the year 400.
            byte[] later = Arrays.copyOfRange(b, p, Math.min(end, p + MAX_TEXT_BYTES));
            later[1] = '4';
            q = p + readCopy(later, p);
            seconds = bestEffort.seconds - ERA_SECONDS;
        } else {
            q = bestEffort.read(b, p, end);
            seconds = bestEffort.seconds;
        }
        isUnreal = !bestEffort.hasRealTime() || hasZeroPart(b, p, q);
        fraction = bestEffort.fraction;
        fractionDigits = bestEffort.fractionDigits;
        return q;
    }

    private int readCopy(byte[] copy, int p) {
        try {
            return bestEffort.read(copy, 0, copy.length);
        } catch (ParseFailure e) {
            throw cannot(p + e.position()); // its message would name the wrong year
        }
    }

    private static boolean isOfYearZero(byte[] b, int p, int end) {
        return p + 10 <= end && b[p] == '0' && b[p + 1] == '0' && b[p + 2] == '0' && b[p + 3] == '0' && b[p + 4] == '-';
    }

    /** Best effort takes the month or day 00 for a missing one, and puts in the first. */
    private static boolean hasZeroPart(byte[] b, int p, int end) {
        return p + 10 <= end && (b[p + 5] == '0' && b[p + 6] == '0' || b[p + 8] == '0' && b[p + 9] == '0')
                && !JsonScan.isDigit(b[p + 4]) && b[p + 7] == b[p + 4] && digits(b, p, 4);
    }

    private int basic(byte[] b, int p, int end, boolean withFraction) {
        if (p >= end) {
            throw ParseFailure.afterEnd(p);
        }
        int q = p;
        while (q < end && q < p + 5 && JsonScan.isDigit(b[q])) {
            q++;
        }
        int point;
        if (q == p + 4 && p + 10 <= end) {
            int year = two(b, p) * 100 + two(b, p + 2);
            int month = two(b, p + 5);
            int day = two(b, p + 8);
            if (!digits(b, p + 5, 2) || !digits(b, p + 8, 2)) {
                throw cannot(p);
            }
            isUnreal = !CivilDate.exists(year, month, day);
            int time = 0;
            point = p + 10;
            if (p + 19 <= end && (b[point] == ' ' || b[point] == 'T')) {
                if (!digits(b, p + 11, 2) || !digits(b, p + 14, 2) || !digits(b, p + 17, 2)) {
                    throw cannot(p);
                }
                time = two(b, p + 11) * 3600 + two(b, p + 14) * 60 + two(b, p + 17);
                isUnreal |= !TimeParts.isReal(two(b, p + 11), two(b, p + 14), two(b, p + 17));
                point = p + 19;
            }
            seconds = clock.toUnix((year == 0 ? 0 : CivilDate.daysOrInvalid(year, month, day)) * DAY_SECONDS + time);
        } else {
            boolean isNegative = withFraction && b[p] == '-';
            if (!isNegative && q < p + MIN_UNIX_DIGITS) {
                throw cannot(p);
            }
            point = Integers.read(b, p, end, isNegative);
            int digits = point - p - (isNegative ? 1 : 0);
            long unix = Integers.sum(b, p, point);
            if (digits > MAX_UNIX_DIGITS || digits == MAX_UNIX_DIGITS && unix < 0 != isNegative) {
                throw new ParseFailure(ErrorCode.CANNOT_PARSE_NUMBER, "Overflow while parsing a number", p);
            }
            // As seconds these would be beyond the years 0 to 9999, so they are finer ticks.
            int extra = withFraction && (unix < ZoneClock.FIRST_SECOND || unix > ZoneClock.LAST_SECOND) ? digits - 10
                    : 0;
            if (extra > 0) {
                long unit = Integers.powerOfTen(extra);
                seconds = Math.floorDiv(unix, unit);
                fraction = Math.floorMod(unix, unit);
                fractionDigits = extra;
                return point;
            }
            seconds = withFraction ? unix : seconds(unix, digits);
            if (isNegative && point < end && b[point] == '.') {
                int afterFraction = fraction(b, point + 1, end);
                if (fraction != 0) { // it counts back from the second
                    seconds--;
                    fraction = Integers.powerOfTen(fractionDigits) - fraction;
                }
                return afterFraction;
            }
        }
        return withFraction && point < end && b[point] == '.' ? fraction(b, point + 1, end) : point;
    }

    private static ParseFailure cannot(int p) {
        return new ParseFailure(ErrorCode.CANNOT_PARSE_DATETIME, "Cannot parse datetime", p);
    }
}
