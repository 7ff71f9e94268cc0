package io.millrace.values.type.time;

import io.millrace.values.calendar.ZoneClock;
import io.millrace.values.text.Integers;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import java.time.InstantSource;
import java.time.ZoneId;

/**
 * Recognises times the way ClickHouse's {@code parseDateTimeBestEffort} does: a loop that looks at how many digits come next and
 * what follows them. The SQL functions read times with it too. Owned by one thread.
 */
public final class BestEffort {
    private final TimeParts parts;
    private final boolean monthFirst;
    private final CanonicalTime canonical = new CanonicalTime();

    long seconds;
    long fraction;
    int fractionDigits;
    private int at;
    private int digitCount;
    private long digits;

    BestEffort(ZoneClock local, boolean monthFirst, InstantSource clock) {
        this.parts = new TimeParts(local, clock);
        this.monthFirst = monthFirst;
    }

    /**
     * @param zone of times without an offset
     * @param monthFirst 01/02/2020 is January 2nd (US) instead of February 1st
     * @param clock for the year of a time without one
     */
    public static BestEffort in(ZoneId zone, boolean monthFirst, InstantSource clock) {
        return new BestEffort(new ZoneClock(zone), monthFirst, clock);
    }

    /** @return whether the whole text is a time: {@link #epochSecond} and {@link #nanos} then tell which */
    public boolean readWhole(byte[] bytes, int from, int endExclusive) {
        try {
            return from < endExclusive && read(bytes, from, endExclusive) == endExclusive;
        } catch (ParseFailure e) {
            return false; // the text is no time, which is the result
        }
    }

    /** Whether the text named year, month and day. */
    public boolean hasWholeDate() {
        return parts.hasWholeDate;
    }

    public boolean hasTime() {
        return parts.hasTime;
    }

    /** False for a time such as 25:00, which runs over into the next day. */
    boolean hasRealTime() {
        return TimeParts.isReal(parts.hour, parts.minute, parts.second);
    }

    public boolean hasFraction() {
        return fractionDigits > 0;
    }

    public long epochSecond() {
        return seconds;
    }

    public int nanos() {
        return (int) fraction(9);
    }

    /** The fraction of the second, cut or padded to so many digits. */
    public long fraction(int digitCount) {
        return fractionDigits <= digitCount ? fraction * Integers.powerOfTen(digitCount - fractionDigits)
                : fraction / Integers.powerOfTen(fractionDigits - digitCount);
    }

    int read(byte[] b, int p, int end) {
        return readIso(b, p, end) ? at : readAny(b, p, end);
    }

    /** A shorter way for the usual form of ISO 8601, up to the end or a closing quote. Returns false for any other text. */
    private boolean readIso(byte[] b, int p, int end) {
        if (end - p < CanonicalTime.LENGTH || !canonical.read(b, p)) {
            return false;
        }
        reset(p + CanonicalTime.LENGTH);
        if (at < end && b[at] == '.') {
            readFraction(b, end);
        }
        if (at < end && b[at] == 'Z') {
            at++;
            parts.hasOffset = true;
        } else if (at < end && (b[at] == '+' || b[at] == '-')) {
            offset(b, end, b[at] == '-');
        }
        parts.hasWholeDate = true;
        parts.hasTime = true;
        seconds = parts.toUnix(canonical.localSeconds());
        return at == end || b[at] == '"';
    }

    /** Returns the position after the time. */
    int readAny(byte[] b, int p, int end) {
        reset(p);
        while (at < end) {
            digitCount = 0;
            if (parts.year == 0 || !parts.hasTime) {
                readDigits(b, end, 19);
                if (digitCount > 0) {
                    if (number(b, end)) {
                        return at;
                    }
                    continue;
                }
            }
            if (!mark(b, end)) {
                break;
            }
        }
        seconds = parts.finish(b, p, at);
        return at;
    }

    private void reset(int p) {
        at = p;
        parts.clear();
        fraction = 0;
        fractionDigits = 0;
    }

    private void readDigits(byte[] b, int end, int max) {
        digitCount = 0;
        digits = 0;
        while (at < end && digitCount < max && JsonScan.isDigit(b[at])) {
            digits = digits * 10 + (b[at++] - '0');
            digitCount++;
        }
    }

    private void readFraction(byte[] b, int end) {
        at++;
        while (at < end && JsonScan.isDigit(b[at])) {
            if (fractionDigits < 18) {
                fraction = fraction * 10 + (b[at] - '0');
                fractionDigits++;
            }
            at++;
        }
    }

    /** Handles the digits just read; true when they are unix time and all is done. */
    private boolean number(byte[] b, int end) {
        boolean fresh = parts.year == 0 && !parts.hasTime;
        switch (digitCount) {
            case 13, 16, 19 -> {
                return unix(digitCount - 10);
            }
            case 9, 10 -> {
                if (!fresh) {
                    throw count("");
                }
                seconds = digits;
                if (at < end && b[at] == '.') {
                    readFraction(b, end);
                }
                return true;
            }
            case 14, 8 -> {
                if (!fresh) {
                    throw count("");
                }
                parts.setDate((int) (digitCount == 8 ? digits : digits / 1_000_000));
                if (digitCount == 14) {
                    parts.setTime((int) (digits % 1_000_000));
                } else if (at + 7 <= end && b[at] == '-' && JsonScan.isDigit(b[at + 1])) {
                    at++; // 20230917-184205, as cameras write it
                    readDigits(b, end, 19);
                    if (digitCount != 6) {
                        throw count(" after date");
                    }
                    parts.setTime((int) digits);
                }
            }
            case 6 -> sixDigits();
            case 4 -> fourDigits(b, end);
            case 1, 2 -> twoDigits(b, end);
            default -> throw count("");
        }
        return false;
    }

    private boolean unix(int extraDigits) {
        long unit = Integers.powerOfTen(extraDigits);
        seconds = digits / unit;
        fraction = digits % unit;
        fractionDigits = extraDigits;
        return true;
    }

    private void sixDigits() {
        if (parts.year == 0 && parts.month == 0) {
            parts.year = (int) (digits / 100);
            parts.month = (int) (digits % 100);
        } else if (!parts.hasTime) {
            parts.setTime((int) digits);
        } else {
            throw bad("ambiguous 6 digits, it can be YYYYMM or hhmmss");
        }
    }

    private void fourDigits(byte[] b, int end) {
        if (parts.year != 0) {
            throw count("");
        }
        parts.year = (int) digits;
        if (at >= end) {
            return;
        }
        byte delimiter = b[at];
        if (delimiter != '/' && delimiter != '-' && delimiter != '.' && delimiter != ':') {
            return;
        }
        at++;
        parts.month = oneOrTwo(b, end, " after year");
        if (at < end && b[at] == delimiter) {
            at++;
            parts.day = oneOrTwo(b, end, " after year and month");
        }
    }

    private int oneOrTwo(byte[] b, int end, String where) {
        readDigits(b, end, 19);
        if (digitCount != 1 && digitCount != 2) {
            throw count(where);
        }
        return (int) digits;
    }

    private void twoDigits(byte[] b, int end) {
        int value = (int) digits;
        byte next = at < end ? b[at] : 0;
        if (next == ':') {
            if (parts.hasTime) {
                throw bad("time component is duplicated");
            }
            parts.hour = value;
            parts.hasTime = true;
            at++;
            parts.minute = oneOrTwo(b, end, " after hour");
            if (at < end && b[at] == ':') {
                at++;
                parts.second = oneOrTwo(b, end, " after hour and minute");
                if (at < end && b[at] == '.') {
                    readFraction(b, end);
                }
            }
        } else if (next == ',') {
            if (parts.month == 0 || parts.day != 0) {
                throw bad("unexpected number before comma");
            }
            parts.day = value;
            at++;
        } else if (next == '/' || next == '.' || next == '-') {
            dayMonthYear(b, end, value, next);
        } else if (parts.day != 0) {
            if (parts.hasTime) {
                throw bad("time component is duplicated");
            }
            parts.hour = value;
            parts.hasTime = true;
        } else {
            parts.day = value;
        }
    }

    private void dayMonthYear(byte[] b, int end, int first, byte delimiter) {
        if (parts.day != 0) {
            throw bad("day of month is duplicated");
        }
        if (parts.month != 0) {
            throw bad("month is duplicated");
        }
        at++;
        readDigits(b, end, 19);
        if (digitCount == 0) {
            parts.day = first;
            int wordEnd = endOfWord(b, end);
            parts.month = TimeWords.month(b, at, wordEnd);
            if (parts.month == 0) {
                throw bad("unexpected word");
            }
            at = wordEnd;
        } else if (digitCount <= 2) {
            parts.day = monthFirst ? (int) digits : first;
            parts.month = monthFirst ? first : (int) digits;
        } else {
            throw count(" after day of month");
        }
        if (parts.month > 12) {
            int swapped = parts.month;
            parts.month = parts.day;
            parts.day = swapped;
        }
        if (at < end && b[at] == delimiter) {
            if (parts.year != 0) {
                throw bad("year component is duplicated");
            }
            at++;
            readDigits(b, end, 19);
            if (digitCount == 4) {
                parts.year = (int) digits;
            } else if (digitCount == 2) {
                parts.year = (int) digits + (digits >= 70 ? 1900 : 2000);
            } else {
                throw count(" after day of month and month");
            }
        }
    }

    /** Handles what is no number; false where the time ends. */
    private boolean mark(byte[] b, int end) {
        byte c = b[at];
        if (c == ' ' || c == 'T' && !startsDay(b, end)) {
            at++;
        } else if (c == 'Z') {
            at++;
            parts.hasOffset = true;
        } else if (c == '.' && fractionDigits == 0 && parts.hasTime) {
            readFraction(b, end);
        } else if (c == '+' || c == '-') {
            offset(b, end, c == '-');
        } else if (isAlpha(c)) {
            word(b, end);
        } else {
            return false;
        }
        return true;
    }

    private boolean startsDay(byte[] b, int end) {
        return at + 2 < end && isAlpha(b[at + 1]);
    }

    private static boolean isAlpha(byte c) {
        int lower = c | 0x20;
        return lower >= 'a' && lower <= 'z';
    }

    private void offset(byte[] b, int end, boolean negative) {
        at++;
        parts.hasOffset = true;
        readDigits(b, end, 19);
        int hours;
        int minutes = 0;
        switch (digitCount) {
            case 4, 3 -> {
                hours = (int) (digits / 100);
                minutes = (int) (digits % 100);
            }
            case 2, 1 -> hours = (int) digits;
            default -> throw bad("unexpected number of decimal digits for time zone offset: " + digitCount);
        }
        if (digitCount < 3 && at < end && b[at] == ':') {
            at++;
            readDigits(b, end, 19);
            if (digitCount != 1 && digitCount != 2) {
                throw bad("unexpected number of decimal digits for time zone offset in minutes: " + digitCount);
            }
            minutes = (int) digits;
        }
        parts.offsetSeconds = (hours * 60 + minutes) * 60 * (negative ? -1 : 1);
    }

    private int endOfWord(byte[] b, int end) {
        int q = at;
        while (q < end && isAlpha(b[q])) {
            q++;
        }
        return q;
    }

    private void word(byte[] b, int end) {
        int q = endOfWord(b, end);
        int length = q - at;
        if (length == 1) {
            throw bad("unexpected alphabetical character");
        }
        if (length == 2) {
            boolean pm = (b[at] | 0x20) == 'p';
            if (!pm && (b[at] | 0x20) != 'a' || (b[at + 1] | 0x20) != 'm') {
                throw bad("unexpected word");
            }
            parts.halfOfDay = pm ? 1 : 0;
            at = q;
            return;
        }
        int found = TimeWords.month(b, at, q);
        if (found > 0) {
            parts.month = found;
        } else if (TimeWords.isDay(b, at, q)) {
            if (q < end && b[q] == ',') {
                q++;
            }
        } else {
            int hours = length == 3 ? TimeWords.zoneHours(b, at) : TimeWords.NO_ZONE;
            if (hours == TimeWords.NO_ZONE) {
                throw bad("unexpected word");
            }
            parts.hasOffset = true;
            parts.offsetSeconds = hours * 3600;
        }
        at = q;
    }

    private ParseFailure count(String where) {
        return bad("unexpected number of decimal digits" + where + ": " + digitCount);
    }

    private ParseFailure bad(String what) {
        return TimeParts.failure(what, at);
    }
}
