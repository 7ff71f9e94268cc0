package io.millrace.sql.function.time;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.conversion.ConversionFunctions;
import io.millrace.sql.time.TimePattern;
import io.millrace.values.calendar.ZoneClock;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.Integers;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import java.time.ZoneId;
import java.util.List;

/** parseDateTime and its kin: times from texts by a pattern. */
public final class ParseTimeFunctions implements FunctionFamily {
    private static final int MICROSECONDS = 6;

    private enum OnFailure {
        THROW(""), NULL("OrNull"), ZERO("OrZero");

        private final String suffix;

        OnFailure(String suffix) {
            this.suffix = suffix;
        }
    }

    /** From a function's name and a pattern to what reads by it. */
    private interface Syntax {
        TimePattern compile(String function, String pattern);
    }

    @Override
    public void register(FunctionRegistry.Registration r) {
        for (OnFailure failure : OnFailure.values()) {
            List<String> aliases = failure == OnFailure.NULL ? List.of("str_to_date") : List.of();
            add(r, "parseDateTime", aliases, failure, "%Y-%m-%d %H:%i:%s", TimePattern::ofMySql, false);
            add(r, "parseDateTime64", List.of(), failure, "%Y-%m-%d %H:%i:%s.%f", TimePattern::ofMySql, true);
            add(r, "parseDateTimeInJodaSyntax", List.of(), failure, "yyyy-MM-dd HH:mm:ss", TimePattern::ofJoda, false);
            add(r, "parseDateTime64InJodaSyntax", List.of(), failure, "yyyy-MM-dd HH:mm:ss.SSSSSS", TimePattern::ofJoda,
                    true);
        }
    }

    private static void add(FunctionRegistry.Registration r, String stem, List<String> aliases, OnFailure failure,
            String usual, Syntax syntax, boolean fractions) {
        String name = stem + failure.suffix;
        r.add(name, aliases, (a, c) -> resolve(name, a, c, failure, usual, syntax, fractions), Trait.MAY_THROW,
                Trait.ANY_CASE);
    }

    private static Resolved resolve(String name, List<Argument> a, FunctionContext c, OnFailure failure, String usual,
            Syntax syntax, boolean fractions) {
        Signatures.count(name, a, 1, 3);
        Signatures.string(name, a, 0);
        String pattern = a.size() > 1 ? Signatures.constantString(name, a, 1) : usual;
        ZoneId given = ConversionFunctions.zone(name, a, 2);
        ZoneId zone = given == null ? c.serverZone() : given;
        syntax.compile(name, pattern); // a wrong pattern is refused without any text, too
        DataType plain = fractions ? new DateTime64Type(MICROSECONDS, zone) : new DateTimeType(zone);
        DataType type = failure == OnFailure.NULL ? new NullableType(plain) : plain;
        long ticks = fractions ? Integers.powerOfTen(MICROSECONDS) : 1;
        return new Resolved(type, (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            TimePattern parser = syntax.compile(name, pattern);
            ZoneClock clock = new ZoneClock(zone);
            long[] out = new long[n];
            byte[] failed = new byte[n];
            for (int i = 0; i < n; i++) {
                if (parser.parse(in.bytes(), in.start(i), in.end(i), fractions ? 1900 : 1970,
                        fractions ? 2299 : 2106)) {
                    out[i] = parser.epochSecond(clock) * ticks + parser.nanos() * ticks / 1_000_000_000L;
                } else if (failure == OnFailure.THROW) {
                    throw new UserException(ErrorCode.CANNOT_PARSE_DATETIME,
                            "Cannot parse '" + in.string(i) + "' by the format '" + pattern + "'");
                } else {
                    failed[i] = 1;
                }
            }
            Column values = ColumnShapes.ofLongs(plain, out, n);
            return failure == OnFailure.NULL ? ColumnShapes.withMask(values, failed) : values;
        });
    }
}
