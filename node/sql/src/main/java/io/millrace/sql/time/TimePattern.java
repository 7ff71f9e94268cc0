package io.millrace.sql.time;

import io.millrace.values.calendar.ZoneClock;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.ShortBytes;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.JsonScan;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;

/**
 * Reads dates and times that are written by a pattern: MySQL's ({@code %Y-%m-%d}) or Joda's ({@code yyyy-MM-dd}). Used by one
 * thread; a successful parse leaves its result in it.
 */
public final class TimePattern {
    /** Reads its part at {@link #at} and moves on. */
    private interface Step {
        boolean read();
    }

    private final class LiteralStep implements Step {
        private final byte[] expected;

        LiteralStep(byte[] expected) {
            this.expected = expected;
        }

        @Override
        public boolean read() {
            int start = at;
            at += expected.length;
            return at <= end && (expected.length == 1 ? bytes[start] == expected[0]
                    : ShortBytes.equal(bytes, start, expected, 0, expected.length));
        }
    }

    /** A number of {@code least} to {@code most} digits. */
    private final class NumberStep implements Step {
        private final int least;
        private final int most;
        private final IntPredicate take;

        NumberStep(int least, int most, IntPredicate take) {
            this.least = least;
            this.most = most;
            this.take = take;
        }

        @Override
        public boolean read() {
            return readNumber(least, most, take);
        }
    }

    private static final int MICROSECONDS = 6;
    private static final int NANOSECONDS = 9;
    /** ClickHouse has these zones, and Java's own names lack them. */
    private static final Map<String, String> FIXED_ZONES = Map.of("EST", "-05:00", "MST", "-07:00", "HST", "-10:00");

    private final String function;
    private final List<Step> steps = new ArrayList<>();
    private final ParsedTime time = new ParsedTime();
    private final Map<String, ZoneClock> namedClocks = new HashMap<>();
    private int fractionDigits;
    private byte[] bytes = new byte[0];
    private int at;
    private int end;

    private TimePattern(String function) {
        this.function = function;
    }

    /** @throws UserException BAD_ARGUMENTS (36) or NOT_IMPLEMENTED (48) for an invalid pattern */
    public static TimePattern ofMySql(String function, String pattern) {
        TimePattern made = new TimePattern(function);
        made.addMySql(pattern);
        made.fractionDigits = MICROSECONDS;
        return made;
    }

    /** @throws UserException as {@link #ofMySql} does */
    public static TimePattern ofJoda(String function, String pattern) {
        TimePattern made = new TimePattern(function);
        made.addJoda(JodaToken.split(pattern));
        return made;
    }

    /** Also reads a point and microseconds at the end, if the text has them. */
    public TimePattern withOptionalFraction() {
        fractionDigits = MICROSECONDS;
        steps.add(() -> at == end || (bytes[at++] == '.' && fraction(MICROSECONDS)));
        return this;
    }

    /** How many digits after the point its times have. */
    public int fractionDigits() {
        return fractionDigits;
    }

    /** @return whether the whole text is such a time, in a year of the range */
    public boolean parse(byte[] source, int from, int endExclusive, int leastYear, int mostYear) {
        bytes = source;
        at = from;
        end = endExclusive;
        time.clear();
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            // The two common kinds are called by their classes, so that the JIT can inline them.
            if (!(step instanceof LiteralStep text ? text.read()
                    : step instanceof NumberStep number ? number.read() : step.read())) {
                return false;
            }
        }
        return at == end && time.isYearWithin(leastYear, mostYear) && time.exists();
    }

    /** Of the last parse, with local time in the clock's zone unless the text had an offset or a zone. */
    public long epochSecond(ZoneClock clock) {
        return time.epochSecond(clock);
    }

    public int nanos() {
        return time.nanos();
    }

    private void addMySql(String pattern) {
        for (int i = 0; i < pattern.length(); i++) {
            int ch = pattern.codePointAt(i);
            if (ch != '%') {
                literal(Character.toString(ch));
                i += Character.charCount(ch) - 1;
                continue;
            }
            if (++i == pattern.length()) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "'%' must not be the last character in the format string, use '%%' instead");
            }
            field(pattern.charAt(i), pattern);
        }
    }

    private void field(char letter, String pattern) {
        switch (letter) {
            case 'Y', 'G' -> number(4, 4, time::year);
            case 'y', 'g' -> number(2, 2, time::shortYear);
            case 'C' -> number(2, 2, century -> time.year(century * 100));
            case 'm' -> number(2, 2, time::month);
            case 'c' -> number(1, 2, time::month);
            case 'd' -> number(2, 2, time::day);
            case 'e' -> padded(time::day);
            case 'j' -> number(3, 3, time::dayOfYear);
            case 'V' -> number(2, 2, time::week);
            case 'u' -> number(1, 1, time::dayOfWeek);
            case 'w' -> number(1, 1, day -> time.dayOfWeek(day == 0 ? 7 : day));
            case 'b' -> name(TimeNames.MONTHS, 3, time::month);
            case 'M' -> name(TimeNames.MONTHS, 0, time::month);
            case 'a' -> name(TimeNames.DAYS, 3, time::dayOfWeek);
            case 'W' -> name(TimeNames.DAYS, 0, time::dayOfWeek);
            case 'H' -> number(2, 2, time::hour);
            case 'k' -> padded(time::hour);
            case 'I', 'h' -> number(2, 2, this::clockHour);
            case 'l' -> padded(this::clockHour);
            case 'i' -> number(2, 2, time::minute);
            case 's', 'S' -> number(2, 2, time::second);
            case 'f' -> steps.add(() -> fraction(MICROSECONDS));
            case 'p' -> steps.add(this::half);
            case 'z' -> steps.add(this::offset);
            case 'D' -> addMySql("%m/%d/%y");
            case 'F' -> addMySql("%Y-%m-%d");
            case 'R' -> addMySql("%H:%i");
            case 'r' -> addMySql("%I:%i %p");
            case 'T' -> addMySql("%H:%i:%S");
            case 'n' -> literal("\n");
            case 't' -> literal("\t");
            case '%' -> literal("%");
            case 'Q' -> throw new UserException(ErrorCode.NOT_IMPLEMENTED, "format is not supported for quarter");
            default -> throw new UserException(ErrorCode.BAD_ARGUMENTS, "Incorrect syntax '" + pattern
                    + "', symbol is not supported '" + letter + "' for function " + function);
        }
    }

    private void addJoda(List<JodaToken> tokens) {
        // From the end, because a number must leave enough digits for the numbers that follow it at once.
        int digitsAfter = 0;
        for (JodaToken token : tokens.reversed()) {
            switch (token) {
                case JodaToken.Verbatim verbatim -> literal(verbatim.text());
                case JodaToken.Letters letters -> jodaField(letters, digitsAfter);
            }
            digitsAfter = token instanceof JodaToken.Letters letters && isNumber(letters)
                    ? digitsAfter + letters.count()
                    : 0;
        }
        Collections.reverse(steps);
    }

    private static boolean isNumber(JodaToken.Letters letters) {
        return letters.letter() == 'M' ? letters.count() < 3 : "GEazZ".indexOf(letters.letter()) < 0;
    }

    /** Adds exactly one step. */
    private void jodaField(JodaToken.Letters letters, int digitsAfter) {
        int count = letters.count();
        IntSupplier two = () -> width(count, 2, digitsAfter);
        switch (letters.letter()) {
            case 'G' -> name(List.of("BC", "AD"), 0, era -> era == 2);
            case 'C' -> number(1, two, century -> time.year(century * 100));
            case 'y', 'Y', 'x' -> {
                if (count == 2) {
                    number(2, 2, time::shortYear);
                } else {
                    number(1, () -> width(count, 4, digitsAfter), time::year);
                }
            }
            case 'M' -> {
                if (isNumber(letters)) {
                    number(1, two, time::month);
                } else {
                    longOrShortName(TimeNames.MONTHS, time::month);
                }
            }
            case 'd' -> number(1, two, time::day);
            case 'D' -> number(1, () -> width(count, 3, digitsAfter), time::dayOfYear);
            case 'w' -> number(1, two, time::week);
            case 'e' -> number(1, two, time::dayOfWeek);
            case 'E' -> longOrShortName(TimeNames.DAYS, time::dayOfWeek);
            case 'a' -> steps.add(this::half);
            case 'K' -> number(1, two, time::halfDayHour);
            case 'h' -> number(1, two, this::clockHour);
            case 'H' -> number(1, two, time::hour);
            case 'k' -> number(1, two, hour -> hour >= 1 && time.hour(hour == 24 ? 0 : hour));
            case 'm' -> number(1, two, time::minute);
            case 's' -> number(1, two, time::second);
            case 'S' -> {
                fractionDigits = Math.min(count, NANOSECONDS);
                steps.add(() -> fraction(width(count, MICROSECONDS, digitsAfter)));
            }
            case 'Z' -> steps.add(this::offset);
            case 'z' -> steps.add(this::zone);
            default -> throw letters.unsupported();
        }
    }

    /** The most digits for a number of {@code count} letters. It may have its {@code usual} width if the next numbers leave room. */
    private int width(int count, int usual, int digitsAfter) {
        int run = 0;
        while (run < usual + digitsAfter && at + run < end && JsonScan.isDigit(bytes[at + run])) {
            run++;
        }
        return Math.max(count, run - digitsAfter);
    }

    private boolean clockHour(int hour) {
        return hour >= 1 && time.halfDayHour(hour == 12 ? 0 : hour);
    }

    private void literal(String text) {
        steps.add(new LiteralStep(ByteText.encode(text)));
    }

    private void number(int least, int most, IntPredicate take) {
        steps.add(new NumberStep(least, most, take));
    }

    private void number(int least, IntSupplier most, IntPredicate take) {
        steps.add(() -> readNumber(least, most.getAsInt(), take));
    }

    private boolean readNumber(int least, int most, IntPredicate take) {
        int start = at;
        int value = digits(most);
        return at - start >= least && take.test(value);
    }

    /** One digit after a space, or one or two of them. */
    private void padded(IntPredicate take) {
        steps.add(() -> {
            boolean space = at < end && bytes[at] == ' ';
            at += space ? 1 : 0;
            int start = at;
            int value = digits(space ? 1 : 2);
            return at > start && take.test(value);
        });
    }

    private int digits(int most) {
        int value = 0;
        for (int start = at; at < end && at - start < most && JsonScan.isDigit(bytes[at]); at++) {
            value = value * 10 + bytes[at] - '0';
        }
        return value;
    }

    private void name(List<String> names, int length, IntPredicate take) {
        steps.add(() -> readName(names, length, take));
    }

    private void longOrShortName(List<String> names, IntPredicate take) {
        steps.add(() -> readName(names, 0, take) || readName(names, 3, take));
    }

    /** @param length letters that count; 0 for all */
    private boolean readName(List<String> names, int length, IntPredicate take) {
        for (int i = 0; i < names.size(); i++) {
            String name = length == 0 ? names.get(i) : names.get(i).substring(0, length);
            if (startsWith(name)) {
                at += name.length();
                return take.test(i + 1);
            }
        }
        return false;
    }

    private boolean startsWith(String name) {
        if (end - at < name.length()) {
            return false;
        }
        for (int i = 0; i < name.length(); i++) {
            if ((bytes[at + i] | 0x20) != (name.charAt(i) | 0x20)) {
                return false;
            }
        }
        return true;
    }

    private boolean fraction(int mostDigits) {
        int start = at;
        int scale = 100_000_000;
        int nanos = 0;
        for (; at < end && at - start < mostDigits && JsonScan.isDigit(bytes[at]); at++, scale /= 10) {
            nanos += (bytes[at] - '0') * scale;
        }
        return at > start && time.nanos(nanos);
    }

    private boolean half() {
        boolean afternoon = startsWith("PM");
        if (!afternoon && !startsWith("AM")) {
            return false;
        }
        at += 2;
        return time.afternoon(afternoon);
    }

    private boolean offset() {
        if (at >= end || bytes[at] != '+' && bytes[at] != '-') {
            return false;
        }
        int sign = bytes[at++] == '-' ? -1 : 1;
        int start = at;
        int value = digits(4);
        return at - start == 4 && value / 100 < 24 && value % 100 < 60
                && time.offset(sign * (value / 100 * 3600 + value % 100 * 60));
    }

    private boolean zone() {
        int start = at;
        while (at < end && (Character.isLetterOrDigit(bytes[at]) || "/_+-".indexOf(bytes[at]) >= 0)) {
            at++;
        }
        String name = new String(bytes, start, at - start, StandardCharsets.US_ASCII);
        try {
            return time.zone(namedClocks.computeIfAbsent(name, id -> new ZoneClock(ZoneId.of(id, FIXED_ZONES))));
        } catch (DateTimeException e) {
            return false; // no zone has the name, so the text is no time
        }
    }
}
