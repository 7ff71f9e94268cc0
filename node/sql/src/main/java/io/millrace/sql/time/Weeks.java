package io.millrace.sql.time;

import io.millrace.values.calendar.CivilDate;

/**
 * Numbers of weeks as MySQL's WEEK() and YEARWEEK() give them. The mode's bits: 1 weeks begin on Monday, not Sunday; 2 days before
 * the first week are in the last week of the year before, not in week 0; 4 turns around which week is the first (with 1: the one
 * with four days of the year; without: the first whole one). ClickHouse adds 8: the first week is that of January 1st.
 */
public final class Weeks {
    private static final int MONDAY_FIRST = 1;
    private static final int YEAR = 2;
    private static final int OTHER_FIRST = 4;
    private static final int OF_NEW_YEAR = 8;

    private Weeks() {}

    /** 0 to 53. */
    public static long week(long epochDay, int mode) {
        return yearAndWeek(epochDay, mode) % 100;
    }

    /** As {@code yyyyww}; never week 0. */
    public static long yearWeek(long epochDay, int mode) {
        return yearAndWeek(epochDay, mode | YEAR);
    }

    private static long yearAndWeek(long epochDay, int mode) {
        boolean mondayFirst = (mode & MONDAY_FIRST) != 0;
        if ((mode & OF_NEW_YEAR) != 0) {
            // The week belongs to the year of its last day.
            long start = epochDay - weekday(epochDay, mondayFirst);
            int year = CivilDate.of(start + 6).year();
            long newYear = CivilDate.epochDay(year, 1, 1);
            return year * 100L + (start - newYear + weekday(newYear, mondayFirst)) / 7 + 1;
        }
        boolean wholeFirst = (mode & OTHER_FIRST) != 0 == mondayFirst;
        int year = CivilDate.of(epochDay).year();
        long first = firstWeek(year, mondayFirst, wholeFirst);
        if (epochDay < first) {
            if ((mode & YEAR) == 0) {
                return year * 100L;
            }
            year--;
            first = firstWeek(year, mondayFirst, wholeFirst);
        } else if ((mode & YEAR) != 0 && epochDay >= firstWeek(year + 1, mondayFirst, wholeFirst)) {
            return (year + 1) * 100L + 1;
        }
        return year * 100L + (epochDay - first) / 7 + 1;
    }

    /** The day on which the year's first week starts, perhaps in the year before. */
    private static long firstWeek(int year, boolean mondayFirst, boolean wholeFirst) {
        long newYear = CivilDate.epochDay(year, 1, 1);
        int weekday = weekday(newYear, mondayFirst);
        boolean later = wholeFirst ? weekday != 0 : weekday >= 4;
        return later ? newYear + 7 - weekday : newYear - weekday;
    }

    private static int weekday(long epochDay, boolean mondayFirst) {
        int monday = CivilDate.dayOfWeek(epochDay) - 1;
        return mondayFirst ? monday : (monday + 1) % 7;
    }
}
