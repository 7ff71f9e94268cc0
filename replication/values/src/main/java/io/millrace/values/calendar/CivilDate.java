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

    public static CivilDate of(long epochDay) {
        int digits = yyyymmdd((int) Math.clamp(epochDay, -MOST_DAYS, MOST_DAYS));
        int year = Math.floorDiv(digits, 10_000);
        int rest = Math.floorMod(digits, 10_000);
        return new CivilDate(year, rest / 100, rest % 100);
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
        int y = month <= 2 ? year - 1 : year;
        int era = Math.floorDiv(y, 400);
        int yearOfEra = y - era * 400;
        int dayOfYear = (153 * (month > 2 ? month - 3 : month + 9) + 2) / 5 + day - 1;
        int dayOfEra = yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 + dayOfYear;
        return era * 146_097 + dayOfEra - 719_468;
    }

    /** {@link #INVALID} where ClickHouse finds no such date. */
    public static int daysOrInvalid(int year, int month, int day) {
        return month < 1 || month > 12 || day < 1 || day > 31 ? INVALID : days(year, month, day);
    }

    public static boolean exists(int year, int month, int day) {
        return month >= 1 && month <= 12 && day >= 1 && day <= daysInMonth(year, month);
    }

    public static int daysInMonth(int year, int month) {
        return switch (month) {
            case 4, 6, 9, 11 -> 30;
            case 2 -> isLeap(year) ? 29 : 28;
            default -> 31;
        };
    }

    /** year * 10000 + month * 100 + day. */
    public static int yyyymmdd(int days) {
        int z = days + 719_468;
        int era = Math.floorDiv(z, 146_097);
        int dayOfEra = z - era * 146_097;
        int yearOfEra = (dayOfEra - dayOfEra / 1460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365;
        int dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100);
        int mp = (5 * dayOfYear + 2) / 153;
        int day = dayOfYear - (153 * mp + 2) / 5 + 1;
        int month = mp < 10 ? mp + 3 : mp - 9;
        int year = yearOfEra + era * 400 + (month <= 2 ? 1 : 0);
        return year * 10_000 + month * 100 + day;
    }
}
