package io.millrace.sql.time;

import io.millrace.values.calendar.CivilDate;
import io.millrace.values.calendar.ZoneClock;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a date and time as a {@link TimePattern} reads them. Of several ways to name a day the last one counts; what is
 * missing is the first of its kind, and a date without a year is in 2000. Used by one thread.
 */
final class ParsedTime {
    private enum DayBy {
        NOTHING, MONTH, DAY_OF_YEAR, WEEK
    }

    private DayBy dayBy = DayBy.NOTHING;
    private int year;
    private boolean hasYear;
    private int month;
    private int day;
    private int dayOfYear;
    private int week;
    private int dayOfWeek;
    private int hour;
    private boolean isHalfDay;
    private boolean isAfternoon;
    private int minute;
    private int second;
    private int nanos;
    private int offsetSeconds;
    private boolean hasOffset;
    private @Nullable ZoneClock namedClock;

    void clear() {
        dayBy = DayBy.NOTHING;
        year = 2000;
        hasYear = false;
        month = 1;
        day = 1;
        dayOfYear = 1;
        week = 1;
        dayOfWeek = 1;
        hour = 0;
        isHalfDay = false;
        isAfternoon = false;
        minute = 0;
        second = 0;
        nanos = 0;
        offsetSeconds = 0;
        hasOffset = false;
        namedClock = null;
    }

    private static boolean isWithin(int value, int least, int most) {
        return value >= least && value <= most;
    }

    boolean year(int value) {
        year = value;
        hasYear = true;
        return true;
    }

    boolean shortYear(int value) {
        return year(value < 70 ? 2000 + value : 1900 + value);
    }

    boolean month(int value) {
        month = value;
        dayBy = DayBy.MONTH;
        return isWithin(value, 1, 12);
    }

    boolean day(int value) {
        day = value;
        dayBy = DayBy.MONTH;
        return isWithin(value, 1, 31);
    }

    boolean dayOfYear(int value) {
        dayOfYear = value;
        dayBy = DayBy.DAY_OF_YEAR;
        return isWithin(value, 1, 366);
    }

    boolean week(int value) {
        week = value;
        dayBy = DayBy.WEEK;
        return isWithin(value, 1, 53);
    }

    /** 1 is Monday. */
    boolean dayOfWeek(int value) {
        dayOfWeek = value;
        dayBy = DayBy.WEEK;
        return isWithin(value, 1, 7);
    }

    boolean hour(int value) {
        hour = value;
        isHalfDay = false;
        return isWithin(value, 0, 23);
    }

    /** @param value 0 to 11 */
    boolean halfDayHour(int value) {
        hour = value;
        isHalfDay = true;
        return isWithin(value, 0, 11);
    }

    boolean afternoon(boolean value) {
        isAfternoon = value;
        return true;
    }

    boolean minute(int value) {
        minute = value;
        return isWithin(value, 0, 59);
    }

    boolean second(int value) {
        second = value;
        return isWithin(value, 0, 59);
    }

    boolean nanos(int value) {
        nanos = value;
        return true;
    }

    boolean offset(int seconds) {
        offsetSeconds = seconds;
        hasOffset = true;
        return true;
    }

    boolean zone(ZoneClock clock) {
        namedClock = clock;
        return true;
    }

    int nanos() {
        return nanos;
    }

    boolean isYearWithin(int least, int most) {
        return !hasYear || isWithin(year, least, most);
    }

    /** Whether the calendar has the day. */
    boolean exists() {
        return switch (dayBy) {
            case NOTHING -> true;
            case MONTH -> CivilDate.exists(year, month, day);
            case DAY_OF_YEAR -> dayOfYear <= (CivilDate.isLeap(year) ? 366 : 365);
            case WEEK -> week <= 52 || weekStart(year, 53) < weekStart(year + 1, 1);
        };
    }

    private static long weekStart(int year, int week) {
        long fourth = CivilDate.epochDay(year, 1, 4);
        return fourth - CivilDate.dayOfWeek(fourth) + 1 + (week - 1L) * 7;
    }

    long epochSecond(ZoneClock clock) {
        long epochDay = switch (dayBy) {
            case NOTHING -> hasYear ? CivilDate.epochDay(year, 1, 1) : 0;
            case MONTH -> CivilDate.epochDay(year, month, day);
            case DAY_OF_YEAR -> CivilDate.epochDay(year, 1, 1) + dayOfYear - 1;
            case WEEK -> weekStart(year, week) + dayOfWeek - 1;
        };
        int fullHour = isHalfDay && isAfternoon ? hour + 12 : hour;
        long local = epochDay * 86_400L + fullHour * 3600L + minute * 60L + second;
        return hasOffset ? local - offsetSeconds : (namedClock == null ? clock : namedClock).toUnix(local);
    }
}
