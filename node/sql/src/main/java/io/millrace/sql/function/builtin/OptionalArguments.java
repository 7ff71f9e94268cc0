package io.millrace.sql.function.builtin;

import static io.millrace.sql.function.Takes.INSTANT;
import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.TIME;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Composition;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.time.TimeFunctions;
import io.millrace.values.cast.Casts;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Optional arguments that are built from the short forms of their functions. */
public final class OptionalArguments implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        overTuples(r, "arrayUniq");
        overTuples(r, "arrayEnumerateUniq");
        overTuples(r, "arrayEnumerateDense");
        fromPosition(r, "countSubstrings", "substring");
        fromPosition(r, "countSubstringsCaseInsensitive", "substring");
        fromPosition(r, "countSubstringsCaseInsensitiveUTF8", "substringUTF8");
        r.overload("port", endsWith(2, INTEGER), Composition.of(
                f -> f.call("firstNonDefault", f.call("port", f.argument(0)), f.call("toUInt16", f.argument(1)))));
        r.overload("toStartOfInterval", endsWith(4, TIME), OptionalArguments::fromOrigin);
    }

    private static Predicate<List<Argument>> endsWith(int count, Predicate<DataType> last) {
        return a -> a.size() == count && last.test(TypeTraits.plain(a.getLast().type()));
    }

    private static void overTuples(FunctionRegistry.Registration r, String name) {
        r.overload(name, a -> a.size() > 1, Composition.of(f -> f.call(name, f.call("arrayZip", f.argumentsFrom(0)))));
    }

    private static void fromPosition(FunctionRegistry.Registration r, String name, String substring) {
        r.overload(name, a -> a.size() == 3, Composition.of(f -> f.call(name,
                f.call(substring, f.argument(0), f.call("greatest", f.argument(2), f.integer(1))), f.argument(1))));
    }

    /** (time, count, 'unit', origin), for units from a second to a day. A day has 24 hours here. */
    private static Resolved fromOrigin(List<Argument> a, FunctionContext c) {
        String unit = Signatures.constantString("toStartOfInterval", a, 2);
        Integer seconds = Map.of("second", 1, "minute", 60, "hour", 3600, "day", 86_400).get(unit);
        DataType type = a.getFirst().type();
        if (type.getClass() != a.getLast().type().getClass()) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "The time and the origin of toStartOfInterval have different types: " + type.text() + " and "
                            + a.getLast().type().text());
        }
        if (seconds == null || !INSTANT.test(type)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Not supported: toStartOfInterval of " + type.text() + " by " + unit + " with an origin");
        }

        long count = Signatures.constantInteger("toStartOfInterval", a, 1);
        long unitTicks = seconds * TimeFunctions.ticksPerSecond(type);
        if (count <= 0 || count > Long.MAX_VALUE / unitTicks) {
            throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                    "The interval of toStartOfInterval is out of range: " + count + " " + unit);
        }
        Conversion toTicks = Casts.of(a.getLast().type(), type, c.serverZone());
        return new Resolved(type, (columns, n) -> {
            LongInput times = LongInput.of(columns[0], type);
            LongInput origins = LongInput.of(toTicks.apply(columns[3]), type);
            return Kernels.longs(type, n, row -> {
                if (times.at(row) < origins.at(row)) {
                    throw new UserException(ErrorCode.BAD_ARGUMENTS,
                            "The origin of toStartOfInterval must not be after the time");
                }
                return times.at(row) - (times.at(row) - origins.at(row)) % (count * unitTicks);
            });
        });
    }
}
