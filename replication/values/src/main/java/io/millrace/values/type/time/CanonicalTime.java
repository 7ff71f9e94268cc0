package io.millrace.values.type.time;

import io.millrace.values.calendar.CivilDate;
import io.millrace.values.text.Digits;
import io.millrace.values.text.JsonScan;

/** Reads {@code YYYY-MM-DD hh:mm:ss}, also with a T for the space, if that day and time exist. Owned by one thread. */
final class CanonicalTime {
    static final int LENGTH = 19;
    static final int DAY_LENGTH = 10;
    static final int NO_DAY = Integer.MIN_VALUE;
    private static final long DAY_SECONDS = 86_400;
    private static final long ZEROS_AND_COLONS = 0x3030_3A30_303A_3030L;
    private static final long DIGIT_LIMITS = 0x7676_7F76_767F_7676L;
    private static final long HIGH_BITS = 0x8080_8080_8080_8080L;

    /** The text of the last day that was read. No text has a negative day. */
    private long lastYearAndMonth;
    private int lastDayAndSeparator = -1;
    private long lastDaySeconds;
    private long localSeconds;

    /** Whether the {@link #LENGTH} bytes at {@code p} are such a time. */
    boolean read(byte[] b, int p) {
        long yearAndMonth = (long) JsonScan.LONGS.get(b, p);
        int dayAndSeparator = (int) (long) JsonScan.LONGS.get(b, p + 8) & 0xFF_FFFF;
        if (yearAndMonth != lastYearAndMonth || dayAndSeparator != lastDayAndSeparator) {
            int day = b[p + DAY_LENGTH] == ' ' || b[p + DAY_LENGTH] == 'T' ? day(b, p) : NO_DAY;
            if (day == NO_DAY) {
                return false;
            }
            lastYearAndMonth = yearAndMonth;
            lastDayAndSeparator = dayAndSeparator;
            lastDaySeconds = day * DAY_SECONDS;
        }
        int second = secondOfDay((long) JsonScan.LONGS.get(b, p + 11));
        localSeconds = lastDaySeconds + second;
        return second >= 0;
    }

    /** Of the last time that was read. */
    long localSeconds() {
        return localSeconds;
    }

    /** Days since 1970-01-01; {@link #NO_DAY} unless the {@link #DAY_LENGTH} bytes at {@code p} are a day after the year 0. */
    static int day(byte[] b, int p) {
        long rest = (long) JsonScan.LONGS.get(b, p + 2);
        long digits = (long) JsonScan.LONGS.get(b, p) & 0xFFFF_FFFFL | rest << 8 & 0xFFFFL << 32 | rest & 0xFFFFL << 48;
        if (b[p + 4] != '-' || b[p + 7] != '-' || Digits.count(digits) < Long.BYTES) {
            return NO_DAY;
        }
        int date = Digits.value(digits, Long.BYTES);
        int year = date / 10_000;
        int month = date / 100 % 100;
        int day = date % 100;
        return year > 0 && CivilDate.exists(year, month, day) ? CivilDate.days(year, month, day) : NO_DAY;
    }

    /** {@code hh:mm:ss} as a little-endian word; -1 when it is none. */
    private static int secondOfDay(long text) {
        long digits = text ^ ZEROS_AND_COLONS;
        // Adding lifts what is above nine, or is no colon, over 127.
        if (((digits + DIGIT_LIMITS | digits) & HIGH_BITS) != 0) {
            return -1;
        }
        long pairs = digits * 10 + (digits >>> 8);
        int hour = (int) pairs & 0xFF;
        int minute = (int) (pairs >>> 24) & 0xFF;
        int second = (int) (pairs >>> 48) & 0xFF;
        return hour > 23 || minute > 59 || second > 59 ? -1 : hour * 3600 + minute * 60 + second;
    }
}
