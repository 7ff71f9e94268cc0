package io.millrace.sql.function.number;

import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.NUMBER;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.WideIntegers;
import io.millrace.values.text.Integers;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.decimal.LongDecimals;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.wide.WideIntegerType;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.function.DoublePredicate;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Predicate;

/** Functions of real numbers, and rounding. */
public final class MathFunctions implements FunctionFamily {
    private static final double LOG_OF_TWO = Math.log(2);

    @Override
    public void register(FunctionRegistry.Registration r) {
        real(r, "sqrt", Math::sqrt);
        real(r, "cbrt", Math::cbrt);
        real(r, "exp", Math::exp);
        real(r, "exp2", x -> Math.pow(2, x));
        real(r, "exp10", x -> Math.pow(10, x));
        r.add("log", List.of("ln"), (a, c) -> real("log", a, Math::log), Trait.ANY_CASE);
        real(r, "log2", x -> {
            double power = Math.log(x) / LOG_OF_TWO;
            double whole = Math.rint(power);
            return Math.scalb(1.0, (int) whole) == x ? whole : power;
        });
        real(r, "log10", Math::log10);
        real(r, "log1p", Math::log1p);
        real(r, "sin", Math::sin);
        real(r, "cos", Math::cos);
        real(r, "tan", Math::tan);
        real(r, "asin", Math::asin);
        real(r, "acos", Math::acos);
        real(r, "atan", Math::atan);
        real(r, "sinh", Math::sinh);
        real(r, "cosh", Math::cosh);
        real(r, "tanh", Math::tanh);
        real(r, "asinh", x -> Math.copySign(Math.log1p(Math.abs(x) + x * x / (1 + Math.sqrt(x * x + 1))), x));
        real(r, "acosh", x -> Math.log(x + Math.sqrt(x * x - 1)));
        real(r, "atanh", x -> 0.5 * Math.log1p(2 * x / (1 - x)));
        real(r, "degrees", Math::toDegrees);
        real(r, "radians", Math::toRadians);
        r.add("pow", List.of("power"), (a, c) -> real2("pow", a, Math::pow), Trait.ANY_CASE);
        r.add("atan2", (a, c) -> real2("atan2", a, Math::atan2), Trait.ANY_CASE);
        r.add("hypot", (a, c) -> real2("hypot", a, Math::hypot), Trait.ANY_CASE);
        r.add("pi", (a, c) -> constant("pi", a, Math.PI), Trait.ANY_CASE);
        r.add("e", (a, c) -> constant("e", a, Math.E));
        r.add("sign", takes(NUMBER), (a, c) -> new Resolved(NumberType.INT8, (columns, n) -> {
            DoubleInput in = DoubleInput.of(columns[0], a.getFirst().type());
            return Kernels.longs(NumberType.INT8, n, row -> (long) Math.signum(in.at(row)));
        }), Trait.ANY_CASE);
        test(r, "isNaN", Double::isNaN);
        test(r, "isInfinite", Double::isInfinite);
        test(r, "isFinite", Double::isFinite);
        r.add("ifNotFinite",
                (a, c) -> real2("ifNotFinite", a, (x, y) -> Double.isFinite(x) ? x : y));
        rounding(r, "round", RoundingMode.HALF_EVEN, List.of());
        rounding(r, "roundBankers", RoundingMode.HALF_EVEN, List.of());
        rounding(r, "floor", RoundingMode.FLOOR, List.of());
        rounding(r, "ceil", RoundingMode.CEILING, List.of("ceiling"));
        rounding(r, "trunc", RoundingMode.DOWN, List.of("truncate"));
        r.add("roundToExp2", takes(INTEGER), (a, c) -> {
            boolean isSigned = TypeTraits.isSigned(a.getFirst().type());
            return ArithmeticFunctions.longs(a.getFirst().type(), a,
                    (x, y) -> isSigned && x < 0 ? 0 : Long.highestOneBit(x));
        });
    }

    private static void test(FunctionRegistry.Registration r, String name, DoublePredicate test) {
        r.add(name, takes(NumberRules::isNumber), (a, c) -> new Resolved(Kernels.UINT8, (columns, n) -> {
            DoubleInput in = DoubleInput.of(columns[0], a.getFirst().type());
            return Kernels.longs(Kernels.UINT8, n, row -> test.test(in.at(row)) ? 1 : 0);
        }));
    }

    private static void real(FunctionRegistry.Registration r, String name, DoubleUnaryOperator operator) {
        r.add(name, (a, c) -> real(name, a, operator), Trait.ANY_CASE);
    }

    private static Resolved real(String name, List<Argument> a, DoubleUnaryOperator operator) {
        takes(NUMBER).check(name, a);
        DataType type = a.getFirst().type() == NumberType.FLOAT32 ? NumberType.FLOAT32 : NumberType.FLOAT64;
        return ArithmeticFunctions.doubles(type, a, (x, y) -> operator.applyAsDouble(x));
    }

    private static Resolved real2(String name, List<Argument> a, java.util.function.DoubleBinaryOperator operator) {
        Predicate<DataType> narrowOrDecimal = type -> NumberRules.isNumber(type) || type instanceof DecimalType;
        takes(narrowOrDecimal, narrowOrDecimal).check(name, a);
        return ArithmeticFunctions.doubles(NumberType.FLOAT64, a, operator);
    }

    private static Resolved constant(String name, List<Argument> a, double value) {
        Signatures.count(name, a, 0);
        return new Resolved(NumberType.FLOAT64,
                (columns, n) -> new ConstColumn(ColumnShapes.ofDoubles(
                        NumberType.FLOAT64, new double[] {value}, 1), n));
    }

    private static void rounding(FunctionRegistry.Registration r, String name, RoundingMode mode,
            List<String> aliases) {
        r.add(name, aliases, (a, c) -> round(name, a, mode), Trait.ANY_CASE);
    }

    private static Resolved round(String name, List<Argument> a, RoundingMode mode) {
        Signatures.count(name, a, 1, 2);
        int scale = a.size() == 2 ? (int) Signatures.constantInteger(name, a, 1) : 0;
        DataType type = a.getFirst().type();
        RoundingMode exactMode = name.equals("round") ? RoundingMode.HALF_UP : mode;
        if (type instanceof WideIntegerType wide) {
            return WideArithmetic.round(wide, a, scale, exactMode);
        }
        if (type instanceof DecimalType d) {
            return new Resolved(d, (columns, n) -> {
                Column inLongs = exactMode == RoundingMode.HALF_EVEN || scale < 0 ? null
                        : LongDecimals.map(d, columns[0], d,
                                value -> roundUnscaled(value, Math.max(0, d.scale() - scale), exactMode));
                if (inLongs != null) {
                    return inLongs;
                }
                ColumnBuilder out = d.newBuilder(n);
                for (int i = 0; i < n; i++) {
                    BigDecimal value = new BigDecimal(WideIntegers.at(columns[0], i), d.scale());
                    BigDecimal rounded = scale >= d.scale() ? value
                            : value.setScale(scale, exactMode).setScale(d.scale());
                    WideIntegers.append(out, rounded.unscaledValue());
                }
                return out.build();
            });
        }
        NumberType number = NumberRules.number(type);
        if (number == null) {
            throw Signatures.illegal(name, a, 0);
        }
        if (!number.isFloating()) {
            if (scale >= 0) {
                return new Resolved(number, (columns, n) -> columns[0]);
            }
            long unit = Integers.powerOfTen(-Math.max(-18, scale));
            return new Resolved(number, (columns, n) -> {
                LongInput in = LongInput.of(columns[0], number);
                return Kernels.longs(number, n, row -> roundLong(in.at(row), number.isSigned(), unit, mode));
            });
        }
        double factor = Math.pow(10, Math.abs(scale));
        return new Resolved(number, (columns, n) -> {
            DoubleInput in = DoubleInput.of(columns[0], number);
            double[] out = new double[n];
            for (int i = 0; i < n; i++) {
                double v = in.at(i);
                double scaled = scale == 0 ? v : scale > 0 ? v * factor : v / factor;
                double whole = switch (mode) {
                    case FLOOR -> Math.floor(scaled);
                    case CEILING -> Math.ceil(scaled);
                    case DOWN -> scaled < 0 ? Math.ceil(scaled) : Math.floor(scaled);
                    default -> Math.rint(scaled);
                };
                out[i] = scale == 0 || Double.isInfinite(scaled) ? scale == 0 ? whole : v
                        : scale > 0 ? whole / factor
                                : whole
                                        * factor;
            }
            return ColumnShapes.ofDoubles(number, out, n);
        });
    }

    /** @throws ArithmeticException if the result does not fit a long */
    private static long roundUnscaled(long value, int droppedDigits, RoundingMode mode) {
        long unit = LongDecimals.timesPowerOfTen(1, droppedDigits);
        long moved = switch (mode) {
            case FLOOR -> value < 0 ? Math.subtractExact(value, unit - 1) : value;
            case CEILING -> value > 0 ? Math.addExact(value, unit - 1) : value;
            case DOWN -> value;
            default -> Math.addExact(value, Long.signum(value) * (unit / 2));
        };
        return moved / unit * unit;
    }

    private static long roundLong(long v, boolean isSigned, long unit, RoundingMode mode) {
        long rest = isSigned ? Math.floorMod(v, unit) : Long.remainderUnsigned(v, unit);
        long floor = v - rest;
        boolean isNegative = isSigned && v < 0;
        return switch (mode) {
            case FLOOR -> floor;
            case CEILING -> rest == 0 ? floor : floor + unit;
            case DOWN -> isNegative && rest != 0 ? floor + unit : floor;
            default -> rest * 2 > unit || rest * 2 == unit && !isNegative ? floor + unit : floor;
        };
    }
}
