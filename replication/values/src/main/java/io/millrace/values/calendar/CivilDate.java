package io.millrace.values.calendar;

/**
 * A day of the proleptic Gregorian calendar, and days since 1970-01-01. After Howard Hinnant's "chrono-compatible low-level date
 * algorithms"; what formats need of it makes no objects.
 */
public record CivilDate(int year, int month, int day) {
    /** 1900-01-01: what ClickHouse makes of a date that does not exist. */
    public static final int INVALID = -25_567;
    /** 1900-01-01 and 2299-12-31, the bounds of Date32. */
    public static final int MIN_DATE32 = INVALID;
    public static final int MAX_DATE32 = 120_529;
    public static final int MAX_DATE = 65_535;

    /** Days in 190,000 years. */
    private static final long MOST_DAYS = 70_000_000;
    /** So many times 400 years are more days than an int has. */
    private static final int ERAS_BEFORE = 15_000;
    /** A bit for each month of 30 days. */
    private static final int SHORT_MONTHS = 1 << 4 | 1 << 6 | 1 << 9 | 1 << 11;

    public static CivilDate of(long epochDay) {
        return ofDays((int) Math.clamp(epochDay, -MOST_DAYS, MOST_DAYS));
    }

    /**
     * After Neri and Schneider's "Euclidean affine functions and their application to calendar algorithms". Its years start in March, and
     * it has no branch, since dates in a column need not be in order.
     */
    private static CivilDate ofDays(int days) {
        long quarterDays = 4 * (days + 719_468L + ERAS_BEFORE * 146_097L) + 3;
        long century = quarterDays / 146_097;
        long years = (quarterDays - century * 146_097 | 3) * 2_939_745;
        int dayOfYear = (int) ((years & 0xFFFF_FFFFL) / (4 * 2_939_745));
        int months = 2141 * dayOfYear + 197_913;
        int nextYear = 305 - dayOfYear >>> 31;
        return new CivilDate((int) (100 * century + (years >>> 32)) - 400 * ERAS_BEFORE + nextYear,
                (months >>> 16) - 12 * nextYear, (months & 0xFFFF) / 2141 + 1);
    }

    /** The day must exist. */
    public static long epochDay(int year, int month, int day) {
        return days(year, month, day);
    }

    public long epochDay() {
        return days(year, month, day);
    }

    public int dayOfYear() {
        return days(year, month, day) - days(year, 1, 1) + 1;
    }

    /** Months later, the day cut to the month's length. */
    public CivilDate plusMonths(long months) {
        long total = year * 12L + (month - 1) + months;
        int y = (int) Math.floorDiv(total, 12L);
        int m = (int) Math.floorMod(total, 12L) + 1;
        return new CivilDate(y, m, Math.min(day, daysInMonth(y, m)));
    }

    /** 1 = Monday … 7 = Sunday. */
    public static int dayOfWeek(long epochDay) {
        return (int) Math.floorMod(epochDay + 3, 7L) + 1;
    }

    public static boolean isLeap(int year) {
        return year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
    }

    /** Days beyond the month's end run over into the next month. */
    public static int days(int year, int month, int day) {
        int isBeforeMarch = month - 3 >>> 31;
        int y = year - isBeforeMarch;
        int era = Math.floorDiv(y, 400);
        int yearOfEra = y - era * 400;
        int dayOfYear = (153 * (month - 3 + 12 * isBeforeMarch) + 2) / 5 + day - 1;
        int dayOfEra = yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 + dayOfYear;
        return era * 146_097 + dayOfEra - 719_468;
    }

    /** {@link #INVALID} where ClickHouse finds no such date. */
    public static int daysOrInvalid(int year, int month, int day) {
        return month < 1 || month > 12 || day < 1 || day > 31 ? INVALID : days(year, month, day);
    }

    public static boolean exists(int year, int month, int day) {
        return month >= 1 && month <= 12 && day >= 1 && (day <= 28 || day <= daysInMonth(year, month));
    }

    /** @param month 1 to 12 */
    public static int daysInMonth(int year, int month) {
        return month != 2 ? 31 - (SHORT_MONTHS >> month & 1) : isLeap(year) ? 29 : 28;
    }

    /** year * 10000 + month * 100 + day. */
    public static int yyyymmdd(int days) {
        CivilDate date = ofDays(days);
        return date.year * 10_000 + date.month * 100 + date.day;
    }
}
