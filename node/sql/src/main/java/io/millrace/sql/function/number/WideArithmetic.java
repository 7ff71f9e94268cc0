package io.millrace.sql.function.number;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.ArgumentCasts;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.ScalarFunction;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.column.WideIntegers;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.wide.WideIntegerType;
import io.millrace.values.type.wide.WideValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;

/** Arithmetic with integers of 128 and 256 bits. A result is as wide as the widest operand, and wraps around. */
final class WideArithmetic {
    private WideArithmetic() {}

    static boolean isAnyWide(List<Argument> a) {
        return a.stream().anyMatch(x -> x.type() instanceof WideIntegerType);
    }

    /** IP addresses count as unsigned integers. */
    static ScalarFunction withAddresses(ScalarFunction function) {
        return ArgumentCasts.casting(t -> t instanceof IpType ip ? ip.number() : t, function);
    }

    /** Adds wide integers and IP addresses to an operator of two narrower numbers. */
    static ScalarFunction binary(String name, ScalarFunction narrow) {
        return withAddresses((a,
                c) -> a.size() == 2 && isAnyWide(a) && a.stream().allMatch(x -> WideIntegerType.isAnyInteger(x.type()))
                        ? ofIntegers(name, a)
                        : narrow.resolve(a, c));
    }

    private static Resolved ofIntegers(String name, List<Argument> a) {
        Shape x = a.get(0).type().shape();
        Shape y = a.get(1).type().shape();
        int widthBytes = Math.max(x.widthBytes(), y.widthBytes());
        DataType type = WideIntegerType.integer(x.isSigned() || y.isSigned(), widthBytes);
        return switch (name) {
            case "plus" -> inPlace(type, a, WideValue::add);
            case "minus" -> inPlace(WideIntegerType.integer(true, widthBytes), a, WideValue::subtract);
            case "multiply" -> inPlace(type, a, WideValue::multiply);
            case "bitAnd" -> inPlace(type, a, (p, q) -> p.combine(q, (v, w) -> v & w));
            case "bitOr" -> inPlace(type, a, (p, q) -> p.combine(q, (v, w) -> v | w));
            case "bitXor" -> inPlace(type, a, (p, q) -> p.combine(q, (v, w) -> v ^ w));
            case "bitShiftLeft" -> shift(name, type, a, 1);
            case "bitShiftRight" -> shift(name, type, a, -1);
            case "gcd" -> exact(type, a, WideArithmetic::gcd);
            case "lcm" -> exact(type, a, (p, q) -> p.divide(gcd(p, q)).multiply(q).abs());
            default -> throw new IllegalArgumentException("no wide form of " + name);
        };
    }

    static Resolved negate(WideIntegerType type, List<Argument> a) {
        return inPlace(WideIntegerType.integer(true, type.widthBytes()), a, (x, y) -> x.negate());
    }

    static Resolved abs(WideIntegerType type, List<Argument> a) {
        return inPlace(WideIntegerType.integer(false, type.widthBytes()), a, (x, y) -> {
            if (type.isSigned() && x.hasSignBit()) {
                x.negate();
            }
        });
    }

    static Resolved bitNot(WideIntegerType type, List<Argument> a) {
        return inPlace(type, a, (x, y) -> x.invert());
    }

    static Resolved bitCount(WideIntegerType type) {
        DataType count = type.widthBytes() == 16 ? NumberType.UINT8 : NumberType.UINT16;
        return new Resolved(count, (columns, n) -> {
            WideValue value = new WideValue(type.widthBytes());
            return Kernels.longs(count, n, row -> {
                value.load(columns[0], row, false);
                return value.bitCount();
            });
        });
    }

    static Resolved round(WideIntegerType type, List<Argument> a, int scale, RoundingMode mode) {
        int bounded = Math.clamp(scale, -256, 0); // every multiple of 10^256 wraps around to 0
        return exact(type, a, (x, y) -> new BigDecimal(x).setScale(bounded, mode).toBigInteger());
    }

    private static BigInteger gcd(BigInteger x, BigInteger y) {
        if (x.signum() == 0 || y.signum() == 0) {
            throw new UserException(ErrorCode.ILLEGAL_DIVISION, "Division by zero");
        }
        return x.gcd(y);
    }

    private static Resolved shift(String name, DataType type, List<Argument> a, int direction) {
        if (a.get(1).type() instanceof WideIntegerType count) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Function " + name + " cannot shift by a value of type " + count.text());
        }
        int widthBytes = TypeTraits.widthBytes(type);
        BigInteger bits = BigInteger.valueOf(8L * widthBytes);
        return exact(type, a, (x, by) -> {
            if (by.signum() < 0) {
                throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                        "Function " + name + " cannot shift by " + by + " bits");
            }
            return by.compareTo(bits) >= 0 ? BigInteger.ZERO
                    : WideIntegers.wrap(x, widthBytes, TypeTraits.isSigned(type)).shiftLeft(direction * by.intValue());
        });
    }

    /** The operation gets the first and the last argument, and leaves the result in the first. */
    private static Resolved inPlace(DataType type, List<Argument> a, BiConsumer<WideValue, WideValue> operation) {
        boolean isFirstSigned = TypeTraits.isSigned(a.getFirst().type());
        boolean isLastSigned = TypeTraits.isSigned(a.getLast().type());
        return new Resolved(type, (columns, n) -> {
            WideValue x = new WideValue(TypeTraits.widthBytes(type));
            WideValue y = new WideValue(TypeTraits.widthBytes(type));
            ColumnBuilder out = type.newBuilder(n);
            for (int row = 0; row < n; row++) {
                x.load(columns[0], row, isFirstSigned);
                y.load(columns[columns.length - 1], row, isLastSigned);
                operation.accept(x, y);
                x.appendTo(out);
            }
            return out.build();
        });
    }

    private static Resolved exact(DataType type, List<Argument> a, BinaryOperator<BigInteger> operator) {
        return new Resolved(type, (columns, n) -> WideIntegers.column(type.shape(), n, row -> operator.apply(
                DecimalArithmetic.value(columns[0], a.getFirst().type(), row),
                DecimalArithmetic.value(columns[columns.length - 1], a.getLast().type(), row))));
    }
}
