package io.millrace.pipelines.proposal;

import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The units in which numbers count the time since 1970. Their ranges for the years 1990 to 2099 do not overlap. */
enum EpochUnit {
    DAYS("days", 0), SECONDS("seconds", 0), MILLIS("milliseconds", 3), MICROS("microseconds", 6),
    NANOS("nanoseconds", 9);

    private static final long DAY_SECONDS = 86_400;
    private static final long YEAR_10000_SECONDS = 253_402_300_800L;
    private static final long FIRST_DAY = LocalDate.of(1990, 1, 1).toEpochDay();
    private static final long END_DAY = LocalDate.of(2100, 1, 1).toEpochDay();

    private final String word;
    private final int precision;

    EpochUnit(String word, int precision) {
        this.word = word;
        this.precision = precision;
    }

    /** The unit in which a number is a likely time. Never days: too many other numbers have their range. */
    static Optional<EpochUnit> of(double count) {
        return Stream.of(SECONDS, MILLIS, MICROS, NANOS)
                .filter(unit -> unit.day(count) >= FIRST_DAY && unit.day(count) < END_DAY)
                .findFirst();
    }

    String word() {
        return word;
    }

    long day(double count) {
        return (long) (this == DAYS ? count : count / Math.pow(10, precision) / DAY_SECONDS);
    }

    DataType type(boolean hasFraction) {
        return DataTypes.parse(this == DAYS ? "Date32" : "DateTime64(" + digits(hasFraction) + ", 'UTC')");
    }

    private int digits(boolean hasFraction) {
        return this == SECONDS && hasFraction ? 6 : precision;
    }

    /**
     * The number, but an error if it counts another unit. A time in a coarser one would be read as a day of 1970, and one in a finer as
     * later than the year 9999.
     */
    String checked(String number) {
        long perSecond = Math.powExact(10L, precision);
        List<String> wrong = new ArrayList<>();
        if (this != SECONDS) {
            wrong.add(number + " BETWEEN 1 AND " + 365 * DAY_SECONDS * perSecond);
        }
        if (this != NANOS) {
            wrong.add(number + " >= " + YEAR_10000_SECONDS * perSecond);
        }
        return number + " + throwIf(" + String.join(" OR ", wrong) + ", 'Not a time in " + word + "')";
    }

    /** The expression that makes a time of such a number. */
    String convert(String number, boolean hasFraction) {
        String whole = hasFraction ? "toInt64(" + number + ")" : number;
        return switch (this) {
            case DAYS -> "toDate32('1970-01-01') + " + whole;
            case SECONDS -> "toDateTime64(" + number + ", " + digits(hasFraction) + ", 'UTC')";
            case MILLIS -> "fromUnixTimestamp64Milli(" + whole + ", 'UTC')";
            case MICROS -> "fromUnixTimestamp64Micro(" + whole + ", 'UTC')";
            case NANOS -> "fromUnixTimestamp64Nano(" + whole + ", 'UTC')";
        };
    }
}
