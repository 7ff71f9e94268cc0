package io.millrace.values.type.time;

import io.millrace.values.calendar.CivilDate;
import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ExactValues;
import io.millrace.values.text.Integers;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.type.FixedWidthReader;

/** Date and Date32: {@code YYYY-MM-DD} with any separator and one or two digits, {@code YYYYMMDD}, in JSON also day numbers. */
final class DateReader extends FixedWidthReader {
    private static final int SHORTEST = 10;

    private final boolean wide;
    private final TimeGuard guard;
    private int days;
    /** Whether the last text must be reported to the guard. It is not cached, so that each repetition is reported too. */
    private boolean isChanged;
    private long lastText;
    private short lastTail;
    private int lastDays;

    DateReader(ReadContext context, ColumnBuilder to, DateType type) {
        super(context, to, type);
        this.wide = type == DateType.DATE32;
        this.guard = new TimeGuard(type, context.settings);
    }

    private int parse(byte[] b, int p, int end) {
        if (p + 10 <= end) {
            long text = (long) JsonScan.LONGS.get(b, p);
            short tail = (short) (b[p + 8] << 8 | b[p + 9] & 0xFF);
            // Most rows repeat the date of the row before.
            if (text == lastText && tail == lastTail && (p + 10 >= end || !JsonScan.isDigit(b[p + 10]))) {
                days = lastDays;
                return p + 10;
            }
            int q = parseAny(b, p, end, p);
            if (q == p + 10 && !isAbsent && !isChanged) {
                lastText = text;
                lastTail = tail;
                lastDays = days;
            }
            return q;
        }
        return parseAny(b, p, end, p);
    }

    private int parseAny(byte[] b, int p, int end, int start) {
        if (context.isExact) {
            ExactValues.checkDate(b, p, end);
        }
        int afterZero = ZeroDate.end(b, p, end);
        isAbsent = false;
        isChanged = false;
        if (afterZero >= 0) {
            days = 0;
            isAbsent = true;
            return afterZero;
        }
        if (!digits(b, p, end, 4)) {
            throw bad(b, start, end);
        }
        int year = (b[p] - '0') * 1000 + (b[p + 1] - '0') * 100 + (b[p + 2] - '0') * 10 + b[p + 3] - '0';
        int q = p + 4;
        int month;
        int day;
        if (digits(b, q, end, 1)) {
            if (!digits(b, q, end, 4)) {
                throw bad(b, start, end);
            }
            month = (b[q] - '0') * 10 + b[q + 1] - '0';
            day = (b[q + 2] - '0') * 10 + b[q + 3] - '0';
            q += 4;
        } else {
            q++;
            if (!digits(b, q, end, 1)) {
                throw bad(b, start, end);
            }
            month = b[q++] - '0';
            if (digits(b, q, end, 1)) {
                month = month * 10 + b[q++] - '0';
            }
            if (q >= end || JsonScan.isDigit(b[q]) || !digits(b, q + 1, end, 1)) {
                throw bad(b, start, end);
            }
            q++;
            day = b[q++] - '0';
            if (digits(b, q, end, 1)) {
                day = day * 10 + b[q++] - '0';
            }
        }
        days = CivilDate.daysOrInvalid(year, month, day);
        boolean exists = CivilDate.exists(year, month, day);
        if (!exists || !guard.range().holds(days)) {
            isChanged = !exists || context.isExact || !TimeGuard.isPlaceholder(year);
            // With more digits behind it, it is no date at all: the caller reports that.
            if (isChanged && !digits(b, q, end, 1)) {
                report(b, start, q, exists);
            }
            days = (int) guard.range().nearest(days);
        }
        return q;
    }

    private void report(byte[] b, int from, int endExclusive, boolean exists) {
        if (!exists) {
            guard.doesNotExist(b, from, endExclusive);
        } else {
            guard.outOfRange(() -> TimeGuard.shown(b, from, endExclusive), endExclusive);
        }
    }

    private static boolean digits(byte[] b, int p, int end, int count) {
        if (p + count > end) {
            return false;
        }
        for (int i = 0; i < count; i++) {
            if (!JsonScan.isDigit(b[p + i])) {
                return false;
            }
        }
        return true;
    }

    private static ParseFailure bad(byte[] b, int p, int end) {
        return new ParseFailure(ErrorCode.CANNOT_PARSE_DATE,
                end - p < SHORTEST ? "Cannot parse date: value is too short"
                        : "Cannot parse date here: " + ParseFailure.shown(b, p, end, SHORTEST),
                p);
    }

    @Override
    public int bare(byte[] b, int p, int end) {
        int q = parse(b, p, end);
        Append.bits(to, days);
        return q;
    }

    @Override
    public int json(byte[] b, int p, int end) {
        if (p < end && b[p] == '"') {
            int q = JsonScan.expect('"', b, parse(b, p + 1, end), end);
            Append.bits(to, days);
            return q;
        }
        if (context.isExact) {
            throw ExactValues.refused(b, p, Integers.read(b, p, end, true), "is not a date in quotes");
        }
        if (p < end && (b[p] == 't' || b[p] == 'f')) {
            boolean yes = b[p] == 't';
            int q = JsonScan.expectWord(yes ? "true" : "false", b, p, end);
            Append.bits(to, yes ? 1 : 0);
            return q;
        }
        int q = Integers.read(b, p, end, wide);
        Append.bits(to, guard.number(Integers.sum(b, p, q), q));
        return q;
    }

    @Override
    public int quoted(byte[] b, int p, int end) {
        return JsonScan.expect('\'', b, bare(b, JsonScan.expect('\'', b, p, end), end), end);
    }

    /** A time of day after the date is accepted. */
    @Override
    public void whole(byte[] b, int from, int endExclusive) {
        int day = endExclusive - from == CanonicalTime.DAY_LENGTH ? CanonicalTime.day(b, from) : CanonicalTime.NO_DAY;
        if (day != CanonicalTime.NO_DAY && guard.range().holds(day)) {
            Append.bits(to, day);
            return;
        }
        int time = endOfDate(b, from, endExclusive);
        super.whole(b, from, isTime(b, time, endExclusive) ? time : endExclusive);
    }

    @Override
    public boolean tryWhole(byte[] b, int from, int endExclusive) {
        return digits(b, from, endExclusive, 4) && super.tryWhole(b, from, endExclusive);
    }

    private static int endOfDate(byte[] b, int from, int end) {
        int q = from;
        while (q < end && b[q] != ' ' && b[q] != 'T') {
            q++;
        }
        return q;
    }

    private static boolean isTime(byte[] b, int p, int end) {
        if (end - p < 9 || b[p + 3] != ':' || b[p + 6] != ':' || !digits(b, p + 1, end, 2) || !digits(b, p + 4, end, 2)
                || !digits(b, p + 7, end, 2)) {
            return false;
        }
        return end == p + 9 || b[p + 9] == '.' && digits(b, p + 10, end, end - p - 10);
    }

    @Override
    public boolean saysType() {
        return true;
    }

    /** A number is read as YYYYMMDD. A time of day is not cut off. */
    @Override
    public boolean extract(JsonKind kind, byte[] b, int from, int endExclusive) {
        return (kind == JsonKind.STRING || kind == JsonKind.NUMBER) && endExclusive - from <= SHORTEST
                && super.extract(kind, b, from, endExclusive);
    }
}
