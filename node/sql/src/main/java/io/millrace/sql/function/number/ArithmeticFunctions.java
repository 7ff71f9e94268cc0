package io.millrace.sql.function.number;

import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.ScalarFunction;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.Trait;
import io.millrace.values.text.Integers;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeType;
import io.millrace.values.type.wide.WideIntegerType;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.DoubleBinaryOperator;
import java.util.function.LongBinaryOperator;

/** The arithmetic operators, on numbers, decimals and times. */
public final class ArithmeticFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        operator(r, "plus", (a, c) -> sum("plus", a, 1));
        operator(r, "minus", (a, c) -> sum("minus", a, -1));
        operator(r, "multiply", (a, c) -> binary("multiply", a, NumberRules::sum, BasicOperation.MULTIPLY::resolve));
        r.add("divide", WideArithmetic.withAddresses((a, c) -> divide(a)));
        r.add("negate", takes(Takes.NUMBER), (a, c) -> negate(a));
        r.add("abs", takes(Takes.NUMBER), (a, c) -> abs(a), Trait.ANY_CASE);
        operator(r, "bitAnd", (a, c) -> bits("bitAnd", a, (x, y) -> x & y));
        operator(r, "bitOr", (a, c) -> bits("bitOr", a, (x, y) -> x | y));
        operator(r, "bitXor", (a, c) -> bits("bitXor", a, (x, y) -> x ^ y));
        operator(r, "bitShiftLeft", (a, c) -> shift("bitShiftLeft", a, true));
        operator(r, "bitShiftRight", (a, c) -> shift("bitShiftRight", a, false));
        r.add("bitTest", takes(INTEGER, INTEGER), (a, c) -> longs(NumberType.UINT8, a, (x, y) -> x >> y & 1));
        r.add("bitNot", takes(WideIntegerType::isAnyInteger), (a, c) -> {
            DataType type = a.getFirst().type();
            return type instanceof WideIntegerType wide ? WideArithmetic.bitNot(wide, a) : longs(type, a, (x, y) -> ~x);
        });
        r.add("bitCount", takes(WideIntegerType::isAnyInteger), (a, c) -> {
            if (a.getFirst().type() instanceof WideIntegerType wide) {
                return WideArithmetic.bitCount(wide);
            }
            int bits = TypeTraits.widthBytes(a.getFirst().type()) * 8;
            return longs(NumberType.UINT8, a, (x, y) -> Long.bitCount(bits == 64 ? x : x & (1L << bits) - 1));
        });
        r.add("max2",
                (a, c) -> binary("max2", a, (x, y) -> NumberType.FLOAT64, (t, both) -> doubles(t, both, Math::max)),
                Trait.ANY_CASE);
        r.add("min2",
                (a, c) -> binary("min2", a, (x, y) -> NumberType.FLOAT64, (t, both) -> doubles(t, both, Math::min)),
                Trait.ANY_CASE);
    }

    private static void operator(FunctionRegistry.Registration r, String name, ScalarFunction narrow) {
        r.add(name, WideArithmetic.binary(name, narrow));
    }

    private static Resolved divide(List<Argument> a) {
        Signatures.count("divide", a, 2);
        if (a.stream().allMatch(x -> NumberRules.isAnyNumber(x.type()))) {
            return BasicOperation.DIVIDE.resolve(NumberType.FLOAT64, a);
        }
        if (a.stream().noneMatch(x -> x.type() instanceof DecimalType)) {
            throw Signatures.illegalPair("divide", a);
        }
        return DecimalArithmetic.resolve("divide", a);
    }

    private static Resolved sum(String name, List<Argument> a, int sign) {
        Signatures.count(name, a, 2);
        DataType left = a.get(0).type();
        DataType right = a.get(1).type();
        if (TimeType.isTime(left) && TimeType.isTime(right) && sign < 0) {
            return timeDifference(name, a);
        }
        if (TimeType.isTime(left) && NumberRules.isInteger(right)) {
            return timeShift(left, a, sign);
        }
        if (sign > 0 && TimeType.isTime(right) && NumberRules.isInteger(left)) {
            return timeShift(right, a, sign);
        }
        return sign > 0 ? binary(name, a, NumberRules::sum, BasicOperation.PLUS::resolve)
                : binary(name, a, NumberRules::difference, BasicOperation.MINUS::resolve);
    }

    /** Days are added to dates, seconds to times. */
    private static Resolved timeShift(DataType type, List<Argument> a, int sign) {
        boolean timeFirst = TimeType.isTime(a.getFirst().type());
        long unit = Integers.powerOfTen(type instanceof DateTime64Type t ? t.precision() : 0);
        return longs(type, a, timeFirst ? (x, y) -> x + sign * y * unit : (x, y) -> x * unit + y);
    }

    private static Resolved timeDifference(String name, List<Argument> a) {
        DataType left = a.get(0).type();
        DataType right = a.get(1).type();
        if (left instanceof DateType != right instanceof DateType) {
            throw Signatures.illegalPair(name, a);
        }
        if (!(left instanceof DateTime64Type) && !(right instanceof DateTime64Type)) {
            return longs(NumberType.INT32, a, (x, y) -> x - y);
        }
        int p = left instanceof DateTime64Type t ? t.precision() : 0;
        int q = right instanceof DateTime64Type t ? t.precision() : 0;
        int most = Math.max(p, q);
        long up = Integers.powerOfTen(most - p);
        long upOther = Integers.powerOfTen(most - q);
        return longs(new DecimalType(18, most), a, (x, y) -> x * up - y * upOther);
    }

    private static Resolved binary(String name, List<Argument> a, BinaryOperator<NumberType> rule,
            BiFunction<NumberType, List<Argument>, Resolved> kernel) {
        Signatures.count(name, a, 2);
        if (a.get(0).type() instanceof DecimalType || a.get(1).type() instanceof DecimalType) {
            return DecimalArithmetic.resolve(name, a);
        }
        NumberType left = NumberRules.number(a.get(0).type());
        NumberType right = NumberRules.number(a.get(1).type());
        if (left == null || right == null) {
            throw Signatures.illegalPair(name, a);
        }
        return kernel.apply(rule.apply(left, right), a);
    }

    private static Resolved negate(List<Argument> a) {
        if (a.getFirst().type() instanceof WideIntegerType wide) {
            return WideArithmetic.negate(wide, a);
        }
        if (a.getFirst().type() instanceof DecimalType d) {
            return DecimalArithmetic.unary(d, java.math.BigInteger::negate);
        }
        NumberType type = NumberRules.negation(BitFunctions.type(a, 0));
        return type.isFloating() ? doubles(type, a, (x, y) -> -x) : longs(type, a, (x, y) -> -x);
    }

    private static Resolved abs(List<Argument> a) {
        if (a.getFirst().type() instanceof WideIntegerType wide) {
            return WideArithmetic.abs(wide, a);
        }
        if (a.getFirst().type() instanceof DecimalType d) {
            return DecimalArithmetic.unary(d, java.math.BigInteger::abs);
        }
        NumberType number = BitFunctions.type(a, 0);
        NumberType type = NumberRules.absolute(number);
        return type.isFloating() ? doubles(type, a, (x, y) -> Math.abs(x))
                : longs(type, a, number.isSigned() ? (x, y) -> Math.abs(x) : (x, y) -> x);
    }

    private static Resolved bits(String name, List<Argument> a, LongBinaryOperator operator) {
        takes(INTEGER, INTEGER).check(name, a);
        return longs(NumberRules.bitwise(BitFunctions.type(a, 0), BitFunctions.type(a, 1)), a, operator);
    }

    private static Resolved shift(String name, List<Argument> a, boolean isLeft) {
        takes(INTEGER, INTEGER).check(name, a);
        DataType type = a.getFirst().type();
        int bits = TypeTraits.widthBytes(type) * 8;
        boolean isSigned = TypeTraits.isSigned(type);
        return longs(type, a, (x, by) -> by < 0 || by >= bits ? 0 : isLeft ? x << by : isSigned ? x >> by : x >>> by);
    }

    /** One or two long-backed arguments; for one the operator's second operand is 0. */
    public static Resolved longs(DataType type, List<Argument> a, LongBinaryOperator operator) {
        return new Resolved(type, (columns, n) -> {
            LongInput x = LongInput.of(columns[0], a.get(0).type());
            long[] out = new long[n];
            if (a.size() == 1) {
                for (int i = 0; i < n; i++) {
                    out[i] = operator.applyAsLong(x.at(i), 0);
                }
            } else {
                LongInput y = LongInput.of(columns[1], a.get(1).type());
                for (int i = 0; i < n; i++) {
                    out[i] = operator.applyAsLong(x.at(i), y.at(i));
                }
            }
            return ColumnShapes.ofLongs(type, out, n);
        });
    }

    /** One or two numeric arguments; for one the operator's second operand is 0. */
    static Resolved doubles(DataType type, List<Argument> a, DoubleBinaryOperator operator) {
        return new Resolved(type, (columns, n) -> {
            DoubleInput x = DoubleInput.of(columns[0], a.get(0).type());
            double[] out = new double[n];
            if (a.size() == 1) {
                for (int i = 0; i < n; i++) {
                    out[i] = operator.applyAsDouble(x.at(i), 0);
                }
            } else {
                DoubleInput y = DoubleInput.of(columns[1], a.get(1).type());
                for (int i = 0; i < n; i++) {
                    out[i] = operator.applyAsDouble(x.at(i), y.at(i));
                }
            }
            return ColumnShapes.ofDoubles(type, out, n);
        });
    }
}
