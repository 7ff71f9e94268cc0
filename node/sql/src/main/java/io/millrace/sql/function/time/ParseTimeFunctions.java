package io.millrace.sql.function.time;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.OnBadValue;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.conversion.ConversionFunctions;
import io.millrace.sql.time.TimePattern;
import io.millrace.values.calendar.ZoneClock;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.Integers;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** parseDateTime and related functions: times from texts by a pattern. */
public final class ParseTimeFunctions implements FunctionFamily {
    private static final long MAX_SECONDS = 0xFFFFFFFFL;
    private static final String USUAL_JODA = "yyyy-MM-dd HH:mm:ss";

    /** From a function's name and a pattern, if the call has one, to what reads by it. */
    private interface Syntax {
        TimePattern compile(String function, @Nullable String pattern);
    }

    @Override
    public void register(FunctionRegistry.Registration r) {
        for (OnBadValue failure : OnBadValue.values()) {
            List<String> aliases = failure == OnBadValue.NULL ? List.of("str_to_date") : List.of();
            add(r, "parseDateTime", aliases, failure, mySql("%Y-%m-%d %H:%i:%s"), false);
            add(r, "parseDateTime64", List.of(), failure, mySql("%Y-%m-%d %H:%i:%s.%f"), true);
            add(r, "parseDateTimeInJodaSyntax", List.of(), failure,
                    (name, pattern) -> TimePattern.ofJoda(name, pattern == null ? USUAL_JODA : pattern), false);
            // ClickHouse takes no fraction without a pattern. Stored views may rely on it.
            add(r, "parseDateTime64InJodaSyntax", List.of(), failure,
                    (name, pattern) -> pattern == null ? TimePattern.ofJoda(name, USUAL_JODA).withOptionalFraction()
                            : TimePattern.ofJoda(name, pattern),
                    true);
        }
    }

    private static Syntax mySql(String usual) {
        return (name, pattern) -> TimePattern.ofMySql(name, pattern == null ? usual : pattern);
    }

    private static void add(FunctionRegistry.Registration r, String stem, List<String> aliases, OnBadValue failure,
            Syntax syntax, boolean fractions) {
        String name = stem + failure.suffix();
        r.add(name, aliases, (a, c) -> resolve(name, a, c, failure, syntax, fractions), Trait.MAY_THROW,
                Trait.ANY_CASE);
    }

    private static Resolved resolve(String name, List<Argument> a, FunctionContext c, OnBadValue failure,
            Syntax syntax, boolean fractions) {
        Signatures.count(name, a, 1, 3);
        Signatures.string(name, a, 0);
        String pattern = a.size() > 1 ? Signatures.constantString(name, a, 1) : null;
        ZoneId given = ConversionFunctions.zone(name, a, 2);
        ZoneId zone = given == null ? c.serverZone() : given;
        int digits = syntax.compile(name, pattern).fractionDigits();
        DataType plain = fractions ? new DateTime64Type(digits, zone) : new DateTimeType(zone);
        long ticks = fractions ? Integers.powerOfTen(digits) : 1;
        long leastSecond = fractions ? Long.MIN_VALUE / ticks : 0;
        long mostSecond = fractions ? Long.MAX_VALUE / ticks - 1 : MAX_SECONDS;
        return new Resolved(failure.resultType(plain), (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            TimePattern parser = syntax.compile(name, pattern);
            ZoneClock clock = new ZoneClock(zone);
            long[] out = new long[n];
            byte[] failed = new byte[n];
            for (int i = 0; i < n; i++) {
                boolean isRead = parser.parse(in.bytes(), in.start(i), in.end(i), fractions ? 0 : 1970,
                        fractions ? 9999 : 2106);
                long second = isRead ? parser.epochSecond(clock) : 0;
                if (isRead && second >= leastSecond && second <= mostSecond) {
                    out[i] = second * ticks + parser.nanos() * ticks / 1_000_000_000L;
                } else if (failure != OnBadValue.THROW) {
                    failed[i] = 1;
                } else if (isRead) {
                    throw new UserException(ErrorCode.VALUE_IS_OUT_OF_RANGE_OF_DATA_TYPE,
                            "The time '" + in.string(i) + "' does not fit " + plain.text() + ": in function " + name);
                } else {
                    throw new UserException(ErrorCode.CANNOT_PARSE_DATETIME, "Cannot parse '" + in.string(i) + "' by "
                            + (pattern == null ? "the default format of " + name : "the format '" + pattern + "'"));
                }
            }
            return failure.result(ColumnShapes.ofLongs(plain, out, n), failed);
        });
    }
}
