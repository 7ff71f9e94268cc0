package io.millrace.values.type.time;

import io.millrace.values.calendar.CivilDate;
import io.millrace.values.calendar.ZoneClock;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ParseFailure;
import java.time.InstantSource;

/** The parts of a time that {@link BestEffort} has found so far. A part of the date is 0 until it is found. Owned by one thread. */
final class TimeParts {
    private static final long DAY_SECONDS = 86_400;

    private final ZoneClock local;
    private final InstantSource clock;

    int year;
    int month;
    int day;
    int hour;
    int minute;
    int second;
    boolean hasWholeDate;
    boolean hasTime;
    boolean hasOffset;
    int offsetSeconds;
    int halfOfDay;

    TimeParts(ZoneClock local, InstantSource clock) {
        this.local = local;
        this.clock = clock;
    }

    void clear() {
        year = 0;
        month = 0;
        day = 0;
        hour = 0;
        minute = 0;
        second = 0;
        hasWholeDate = false;
        hasTime = false;
        hasOffset = false;
        offsetSeconds = 0;
        halfOfDay = -1;
    }

    void setDate(int yyyymmdd) {
        year = yyyymmdd / 10_000;
        month = yyyymmdd / 100 % 100;
        day = yyyymmdd % 100;
    }

    void setTime(int hhmmss) {
        hour = hhmmss / 10_000;
        minute = hhmmss / 100 % 100;
        second = hhmmss % 100;
        hasTime = true;
    }

    /** Fills in what is missing and returns Unix seconds. The text, from {@code from} to {@code at}, is for errors. */
    long finish(byte[] b, int from, int at) {
        hasWholeDate = year != 0 && month != 0 && day != 0;
        if (year == 0 && month == 0 && day == 0 && !hasTime) {
            throw failure("neither Date nor Time was parsed successfully", at);
        }
        if (day == 0) {
            day = 1;
        }
        if (month == 0) {
            month = 1;
        }
        if (year == 0) {
            int today = CivilDate
                    .yyyymmdd((int) Math.floorDiv(local.toLocal(clock.instant().getEpochSecond()), DAY_SECONDS));
            year = today / 10_000 - (month * 100 + day > today % 10_000 ? 1 : 0);
        }
        if (!CivilDate.exists(year, month, day)) {
            throw failure("the date in " + TimeGuard.shown(b, from, at) + " does not exist", at);
        }
        if (halfOfDay == 0 && hour == 12) {
            hour = 0;
        } else if (halfOfDay == 1 && hour < 12) {
            hour += 12;
        }
        long wall = CivilDate.days(year, month, day) * DAY_SECONDS + hour * 3600L + minute * 60L + second;
        return toUnix(wall);
    }

    /** By the offset that the text has, or else by the zone. */
    long toUnix(long wallSeconds) {
        return hasOffset ? wallSeconds - offsetSeconds : local.toUnix(wallSeconds);
    }

    /** ISO 8601 has 24:00:00 for the end of a day, and the second 60 for a leap second. */
    static boolean isReal(int hour, int minute, int second) {
        return hour < 24 ? minute < 60 && second <= 60 : hour == 24 && minute == 0 && second == 0;
    }

    static ParseFailure failure(String what, int at) {
        return new ParseFailure(ErrorCode.CANNOT_PARSE_DATETIME, "Cannot read DateTime: " + what, at);
    }
}
