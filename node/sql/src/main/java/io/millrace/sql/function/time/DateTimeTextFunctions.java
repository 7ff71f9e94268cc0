package io.millrace.sql.function.time;

import static io.millrace.sql.function.Takes.ANYTHING;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.OnBadValue;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.conversion.ConversionFunctions;
import io.millrace.sql.time.TimeNames;
import io.millrace.values.calendar.CivilDate;
import io.millrace.values.calendar.ZoneClock;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.Integers;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.BestEffort;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;

/** Dates and times to text by a pattern, and from text of any notation. */
public final class DateTimeTextFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("formatDateTime", List.of("DATE_FORMAT"), (a, c) -> format(a, c), Trait.ANY_CASE);
        r.add("dateName", (a, c) -> dateName(a, c), Trait.ANY_CASE);
        r.add("monthName", takes(ANYTHING), (a, c) -> name("monthName", a, 0, c, "month"), Trait.ANY_CASE);
        for (boolean us : new boolean[] {false, true}) {
            for (OnBadValue failure : OnBadValue.values()) {
                String suffix = failure.suffix();
                String name = "parseDateTimeBestEffort" + (us ? "US" : "") + suffix;
                Trait[] traits = us || failure != OnBadValue.THROW ? new Trait[] {Trait.MAY_THROW}
                        : new Trait[] {Trait.MAY_THROW, Trait.ANY_CASE};
                r.add(name, (a, c) -> bestEffort(name, a, c, us, failure, false), traits);
                String name64 = "parseDateTime64BestEffort" + (us ? "US" : "") + suffix;
                r.add(name64, (a, c) -> bestEffort(name64, a, c, us, failure, true), Trait.MAY_THROW);
                if (!us) {
                    String name32 = "parseDateTime32BestEffort" + suffix;
                    r.add(name32, (a, c) -> bestEffort(name32, a, c, false, failure, false), Trait.MAY_THROW);
                }
            }
        }
    }

    private static Resolved bestEffort(String name, List<Argument> a, FunctionContext c, boolean us, OnBadValue failure,
            boolean is64) {
        // The other functions also give a DateTime64 if a precision is passed.
        boolean hasDigits = is64 || (a.size() > 1 && NumberRules.isInteger(a.get(1).type()));
        Signatures.count(name, a, 1, hasDigits ? 3 : 2);
        Signatures.string(name, a, 0);
        int digits = hasDigits ? ConversionFunctions.precision(name, a, 1) : 0;
        ZoneId given = ConversionFunctions.zone(name, a, hasDigits ? 2 : 1);
        DataType plain = is64 || digits > 0 ? new DateTime64Type(digits, given) : new DateTimeType(given);
        ZoneId zone = given == null ? c.serverZone() : given;
        long perSecond = Integers.powerOfTen(digits);
        long secondsLimit = Long.MAX_VALUE / perSecond;
        boolean isWide = plain instanceof DateTime64Type;
        return new Resolved(failure.resultType(plain), (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            BestEffort parser = BestEffort.in(zone, us, InstantSource.fixed(c.now()));
            long[] out = new long[n];
            byte[] failed = new byte[n];
            for (int i = 0; i < n; i++) {
                boolean isRead = parser.readWhole(in.bytes(), in.start(i), in.end(i));
                if (isRead && Math.abs(parser.epochSecond()) < secondsLimit) {
                    out[i] = isWide
                            ? parser.epochSecond() * perSecond + parser.fraction(digits)
                            : Math.clamp(parser.epochSecond(), 0L, 0xFFFFFFFFL);
                } else if (failure != OnBadValue.THROW) {
                    failed[i] = 1;
                } else if (isRead) {
                    throw new UserException(ErrorCode.DECIMAL_OVERFLOW,
                            "The time '" + in.string(i) + "' does not fit " + plain.text() + ": in function " + name);
                } else {
                    throw new UserException(ErrorCode.CANNOT_PARSE_DATETIME,
                            "Cannot parse DateTime: '" + in.string(i) + "' is no date or time: in function " + name);
                }
            }
            return failure.result(ColumnShapes.ofLongs(plain, out, n), failed);
        });
    }

    private static Resolved dateName(List<Argument> a, FunctionContext c) {
        Signatures.count("dateName", a, 2, 3);
        return name("dateName", a, 1, c, Signatures.constantString("dateName", a, 0));
    }

    /** @param index of the time, which a zone may follow */
    private static Resolved name(String function, List<Argument> a, int index, FunctionContext c, String part) {
        TimeFunctions.time(function, a, index);
        DataType from = ConversionFunctions.inZone(a.get(index).type(),
                ConversionFunctions.zone(function, a, index + 1));
        if (from instanceof DateType && List.of("hour", "minute", "second").contains(part)) {
            throw Signatures.illegal(function, a, index);
        }
        TimeFunctions.LocalPart number = switch (part) {
            case "year" -> (day, second) -> CivilDate.of(day).year();
            case "quarter" -> (day, second) -> (CivilDate.of(day).month() + 2) / 3;
            case "month" -> (day, second) -> CivilDate.of(day).month();
            case "week" -> (day, second) -> TimeFunctions.isoWeek(day);
            case "dayofyear" -> (day, second) -> CivilDate.of(day).dayOfYear();
            case "day" -> (day, second) -> CivilDate.of(day).day();
            case "weekday" -> (day, second) -> CivilDate.dayOfWeek(day);
            case "hour" -> (day, second) -> second / 3600;
            case "minute" -> (day, second) -> second / 60 % 60;
            case "second" -> (day, second) -> second % 60;
            default -> throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    part + " isn't a valid date part in function " + function);
        };
        byte[][] names = Map.of("month", TimeNames.MONTHS, "weekday", TimeNames.DAYS)
                .getOrDefault(part, List.of())
                .stream()
                .map(ByteText::encode)
                .toArray(byte[][]::new);
        ZoneId zone = TimeFunctions.zone(from, c);
        return new Resolved(StringType.STRING, (columns, n) -> {
            LongInput numbers = LongInput
                    .of(TimeFunctions.parts(columns[index], from, zone, NumberType.INT64, n, number), true);
            return Kernels.joinedStrings(n, (row, out) -> {
                if (names.length == 0) {
                    out.putLong(numbers.at(row));
                } else {
                    out.put(names[(int) numbers.at(row) - 1]);
                }
            });
        });
    }

    static Resolved format(List<Argument> a, FunctionContext c) {
        Signatures.count("formatDateTime", a, 2, 3);
        TimeFunctions.time("formatDateTime", a, 0);
        String pattern = Signatures.constantString("formatDateTime", a, 1);
        if (pattern.replace("%%", "").endsWith("%")) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "'%' must not be the last character in the format string, use '%%' instead");
        }
        DataType from = a.getFirst().type();
        ZoneId zone = TimeFunctions.zone("formatDateTime", a, 2, c);
        boolean date = from instanceof DateType;
        int digits = TimeFunctions.fractionDigits(from);
        long ticks = Integers.powerOfTen(digits);
        return new Resolved(StringType.STRING, (columns, n) -> {
            LongInput in = LongInput.of(columns[0], from);
            ZoneClock clock = new ZoneClock(zone);
            PercentFormat format = new PercentFormat(pattern, digits);
            return Kernels.joinedStrings(n, (row, out) -> {
                long v = in.at(row);
                long epoch = date ? v * 86_400L : ticks == 1 ? v : Math.floorDiv(v, ticks);
                format.write(date ? epoch : clock.toWall(epoch), date ? 0 : v - epoch * ticks,
                        date ? 0 : clock.offsetAt(epoch), out);
            });
        });
    }
}
