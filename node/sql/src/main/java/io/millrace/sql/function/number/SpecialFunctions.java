package io.millrace.sql.function.number;

import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.NUMBER;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Composition;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Trait;
import io.millrace.values.column.Column;
import io.millrace.values.column.WideIntegers;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.Integers;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import java.math.BigDecimal;
import java.util.function.DoubleUnaryOperator;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;

/** Functions of statistics, integer powers and digits. */
public final class SpecialFunctions implements FunctionFamily {
    private static final int MAX_FACTORIAL = 20;
    private static final int MAX_POWER_OF_TEN = 19;

    @Override
    public void register(FunctionRegistry.Registration r) {
        real(r, "erf", SpecialMath::erf);
        real(r, "erfc", SpecialMath::erfc);
        real(r, "lgamma", SpecialMath::logGamma);
        real(r, "tgamma", SpecialMath::gamma);
        real(r, "sigmoid", x -> 1 / (1 + StrictMath.exp(-x)));
        whole(r, "factorial", INTEGER, SpecialFunctions::factorial, Trait.MAY_THROW, Trait.ANY_CASE);
        // Powers that are too large give the greatest UInt64.
        whole(r, "intExp2", NUMBER, x -> x < 0 ? 0 : x >= Long.SIZE ? -1 : 1L << x);
        whole(r, "intExp10", NUMBER,
                x -> x <= 0 ? (x == 0 ? 1 : 0) : x > MAX_POWER_OF_TEN ? -1 : 10 * Integers.powerOfTen((int) x - 1));
        r.add("sqr", takes(NUMBER), Composition.of(f -> f.call("multiply", f.argument(0), f.argument(0))));
        r.add("divideOrNull", takes(NUMBER, NUMBER),
                Composition.of(f -> f.call("divide", f.argument(0), f.call("nullIf", f.argument(1), f.integer(0)))));
        r.add("countDigits", takes(NUMBER.and(type -> !NumberRules.isFloating(type))),
                (a, c) -> new Resolved(Kernels.UINT8, (columns, n) -> {
                    Column values = Columns.full(columns[0]);
                    boolean isSigned = TypeTraits.isSigned(a.getFirst().type());
                    return Kernels.longs(Kernels.UINT8, n,
                            row -> new BigDecimal(WideIntegers.at(values, row, isSigned)).precision());
                }));
    }

    private static void real(FunctionRegistry.Registration r, String name, DoubleUnaryOperator function) {
        r.add(name, takes(NUMBER), (a, c) -> new Resolved(NumberType.FLOAT64, (columns, n) -> {
            DoubleInput in = Kernels.numbers(columns, a)[0];
            return Kernels.doubles(NumberType.FLOAT64, n, row -> function.applyAsDouble(in.at(row)));
        }));
    }

    private static void whole(FunctionRegistry.Registration r, String name, Predicate<DataType> argument,
            LongUnaryOperator function, Trait... traits) {
        r.add(name, takes(argument), (a, c) -> new Resolved(NumberType.UINT64, (columns, n) -> {
            DoubleInput in = Kernels.numbers(columns, a)[0];
            return Kernels.longs(NumberType.UINT64, n, row -> function.applyAsLong((long) in.at(row)));
        }), traits);
    }

    private static long factorial(long x) {
        if (x > MAX_FACTORIAL) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The argument of function factorial must be at most " + MAX_FACTORIAL + ", not " + x);
        }
        return x <= 1 ? 1 : x * factorial(x - 1);
    }
}
