package io.millrace.sql.function.time;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.conversion.ConversionFunctions;
import io.millrace.values.calendar.CivilDate;
import io.millrace.values.calendar.ZoneClock;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.Integers;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.wide.WideIntegerType;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Predicate;

/** Dates and times from their parts. An invalid part gives the type's zero. */
public final class MakeTimeFunctions implements FunctionFamily {
    private static final long MAX_SECONDS = 0xFFFFFFFFL;
    private static final Predicate<DataType> PART = Takes.NUMBER.and(type -> !(type instanceof WideIntegerType));
    private static final Takes SIX_PARTS = Takes.takes(PART, PART, PART, PART, PART, PART);

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("makeDate", (a, c) -> date("makeDate", a, DateType.DATE, 1970, 0xFFFF));
        r.add("makeDate32", (a, c) -> date("makeDate32", a, DateType.DATE32, 1900, 120_529));
        r.add("makeDateTime", (a, c) -> dateTime(a, c));
        r.add("makeDateTime64", (a, c) -> dateTime64(a, c), Trait.MAY_THROW);
    }

    /** Fractions are cut; a value far outside any calendar is clamped to one that is still invalid. */
    private static int[][] parts(Column[] columns, List<Argument> a, int count, int rowCount) {
        int[][] parts = new int[count][rowCount];
        for (int part = 0; part < count; part++) {
            DoubleInput in = DoubleInput.of(columns[part], a.get(part).type());
            for (int row = 0; row < rowCount; row++) {
                parts[part][row] = (int) in.at(row);
            }
        }
        return parts;
    }

    /** Days since the epoch, where a month has 31 days that run over into the next one; Long.MIN_VALUE where there is none. */
    private static long day(int year, int month, int day, int leastYear) {
        return year < leastYear || year > 9999 || month < 1 || month > 12 || day < 1 || day > 31 ? Long.MIN_VALUE
                : CivilDate.epochDay(year, month, day);
    }

    /** Of year, month and day, or of year and day of the year. */
    private static Resolved date(String name, List<Argument> a, DataType type, int leastYear, long lastDay) {
        new Takes(List.of(PART), 2, 3).check(name, a);
        return new Resolved(type, (columns, n) -> {
            int[][] parts = parts(columns, a, a.size(), n);
            return Kernels.longs(type, n, row -> {
                long made;
                if (a.size() == 3) {
                    made = day(parts[0][row], parts[1][row], parts[2][row], leastYear);
                } else {
                    boolean valid = parts[1][row] >= 1 && parts[1][row] <= 365;
                    made = valid ? day(parts[0][row], 1, 1, leastYear) + parts[1][row] - 1 : Long.MIN_VALUE;
                }
                return made < CivilDate.epochDay(leastYear, 1, 1) || made > lastDay ? 0 : made;
            });
        });
    }

    /** Seconds since the epoch, or null if the hours, minutes or seconds are invalid. */
    private static @org.jspecify.annotations.Nullable Long second(long day, int hour, int minute, int second,
            ZoneClock clock) {
        return day == Long.MIN_VALUE || hour < 0 || minute < 0 || second < 0 ? null
                : Long.valueOf(clock.toUnix(day * 86_400L + hour * 3600L + minute * 60L + second));
    }

    private static Resolved dateTime(List<Argument> a, FunctionContext c) {
        SIX_PARTS.optional(Takes.ANYTHING).check("makeDateTime", a);
        ZoneId given = ConversionFunctions.zone("makeDateTime", a, 6);
        DataType type = new DateTimeType(given);
        return new Resolved(type, (columns, n) -> {
            int[][] parts = parts(columns, a, 6, n);
            ZoneClock clock = new ZoneClock(given == null ? c.serverZone() : given);
            return Kernels.longs(type, n, row -> {
                Long made = second(day(parts[0][row], parts[1][row], parts[2][row], 1970), parts[3][row], parts[4][row],
                        parts[5][row], clock);
                return made == null ? 0 : Math.clamp(made, 0L, MAX_SECONDS);
            });
        });
    }

    /** With a fraction in ticks, a precision and a zone. */
    private static Resolved dateTime64(List<Argument> a, FunctionContext c) {
        SIX_PARTS.optional(PART).optional(Takes.ANYTHING).optional(Takes.ANYTHING).check("makeDateTime64", a);
        long precision = a.size() > 7 ? Signatures.constantInteger("makeDateTime64", a, 7) : 3;
        if (precision < 0 || precision > 9) {
            throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                    "Argument 'precision' for function makeDateTime64 must be in range [0, 9]");
        }
        ZoneId given = ConversionFunctions.zone("makeDateTime64", a, 8);
        DataType type = new DateTime64Type((int) precision, given);
        long ticks = Integers.powerOfTen((int) precision);
        return new Resolved(type, (columns, n) -> {
            int[][] parts = parts(columns, a, 6, n);
            DoubleInput fractions = a.size() > 6 ? DoubleInput.of(columns[6], a.get(6).type()) : null;
            ZoneClock clock = new ZoneClock(given == null ? c.serverZone() : given);
            return Kernels.longs(type, n, row -> {
                int year = parts[0][row];
                Long made = second(day(Math.clamp(year, 1900, 2299), parts[1][row], parts[2][row], 1900), parts[3][row],
                        parts[4][row], parts[5][row], clock);
                if (made == null) {
                    return 0;
                }
                long fraction = fractions == null ? 0 : Math.clamp((long) fractions.at(row), 0L, ticks - 1);
                if (year < 1900 || year > 2299) {
                    made = clock.toUnix((year < 1900 ? CivilDate.epochDay(1900, 1, 1) : CivilDate.epochDay(2300, 1, 1))
                            * 86_400L - (year < 1900 ? 0 : 1));
                    fraction = year < 1900 ? 0 : ticks - 1;
                }
                try {
                    return Math.addExact(Math.multiplyExact(made, ticks), fraction);
                } catch (ArithmeticException e) {
                    throw new UserException(ErrorCode.DECIMAL_OVERFLOW, "Decimal math overflow", e);
                }
            });
        });
    }
}
