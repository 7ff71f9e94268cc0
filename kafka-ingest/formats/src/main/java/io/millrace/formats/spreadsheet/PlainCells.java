package io.millrace.formats.spreadsheet;

import io.millrace.values.calendar.CivilDate;
import io.millrace.values.text.Integers;
import io.millrace.values.text.JsonScan;

/** Recognizes, without making a String, the spellings that clean files have and that the readers of all types take as they are. */
final class PlainCells {
    private static final int DATE_BYTES = "2026-01-31".length();
    private static final int TIME_BYTES = "2026-01-31 23:59:59".length();
    private static final int MAX_FRACTION_DIGITS = 9;

    private PlainCells() {}

    /** For a number such as {@code -12.5} or {@code 12}, the position of its point or its end; else negative. */
    static int pointOfNumber(byte[] b, int from, int to) {
        int start = b[from] == '-' ? from + 1 : from;
        int point = Integers.afterDigits(b, start, to);
        boolean isNumber = point > start && (b[start] != '0' || point == start + 1)
                && (point == to || b[point] == '.' && point + 1 < to && Integers.afterDigits(b, point + 1, to) == to);
        return isNumber ? point : -1;
    }

    /** For {@code 2026-01-31}, perhaps with {@code T23:59:59.123Z}, the year; else negative. */
    static int yearOfDate(byte[] b, int from, int to) {
        if (to - from < DATE_BYTES || b[from + 4] != '-' || b[from + 7] != '-' || pair(b, from) > 99
                || pair(b, from + 2) > 99) {
            return -1;
        }
        int year = 100 * pair(b, from) + pair(b, from + 2);
        return CivilDate.exists(year, pair(b, from + 5), pair(b, from + 8))
                && (!hasTime(from, to) || isTime(b, from, to)) ? year : -1;
    }

    /** Of what {@link #yearOfDate} has taken. */
    static boolean hasTime(int from, int to) {
        return to - from > DATE_BYTES;
    }

    /** Of what {@link #yearOfDate} has taken. */
    static int fractionDigits(byte[] b, int from, int to) {
        int point = from + TIME_BYTES;
        return point < to && b[point] == '.' ? Integers.afterDigits(b, point + 1, to) - point - 1 : 0;
    }

    private static boolean isTime(byte[] b, int from, int to) {
        if (to - from < TIME_BYTES || b[from + 10] != ' ' && b[from + 10] != 'T' || b[from + 13] != ':'
                || b[from + 16] != ':' || pair(b, from + 11) > 23 || pair(b, from + 14) > 59
                || pair(b, from + 17) > 59) {
            return false;
        }
        int fraction = fractionDigits(b, from, to);
        int p = from + TIME_BYTES + (fraction > 0 ? fraction + 1 : 0);
        return fraction <= MAX_FRACTION_DIGITS && (p == to || p + 1 == to && b[p] == 'Z');
    }

    /** Above 99 if they are not two digits. */
    private static int pair(byte[] b, int p) {
        return JsonScan.isDigit(b[p]) && JsonScan.isDigit(b[p + 1]) ? 10 * (b[p] - '0') + b[p + 1] - '0' : 100;
    }

    static boolean isTrueOrFalse(byte[] b, int from, int to) {
        return to - from == 4 && b[from] == 't' && b[from + 1] == 'r' && b[from + 2] == 'u' && b[from + 3] == 'e'
                || to - from == 5 && b[from] == 'f' && b[from + 1] == 'a' && b[from + 2] == 'l' && b[from + 3] == 's'
                        && b[from + 4] == 'e';
    }
}
