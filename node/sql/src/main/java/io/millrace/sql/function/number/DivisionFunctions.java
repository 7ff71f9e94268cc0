package io.millrace.sql.function.number;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.OnBadValue;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.Trait;
import io.millrace.values.column.Column;
import io.millrace.values.column.Shape;
import io.millrace.values.column.WideIntegers;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.wide.WideIntegerType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;

/** Division of integers with its remainders, and what comes of common divisors. ClickHouse computes them as C++ does. */
public final class DivisionFunctions implements FunctionFamily {
    private enum Operation {
        QUOTIENT("intDiv"), REMAINDER("modulo"), POSITIVE_REMAINDER("positiveModulo");

        private final String function;

        Operation(String function) {
            this.function = function;
        }

        List<String> aliases() {
            return switch (this) {
                case QUOTIENT -> List.of();
                case REMAINDER -> List.of("mod", "MOD");
                case POSITIVE_REMAINDER -> List.of("positive_modulo", "pmod");
            };
        }

        NumberType result(NumberType a, NumberType b) {
            return switch (this) {
                case QUOTIENT -> NumberRules.integerQuotient(a, b);
                case REMAINDER -> NumberRules.remainder(a, b);
                case POSITIVE_REMAINDER -> a.isFloating() || b.isFloating() ? NumberType.FLOAT64
                        : NumberRules.integer(false, b.widthBytes());
            };
        }
    }

    @Override
    public void register(FunctionRegistry.Registration r) {
        for (Operation operation : Operation.values()) {
            for (OnBadValue failure : OnBadValue.values()) {
                if (operation == Operation.POSITIVE_REMAINDER && failure == OnBadValue.ZERO) {
                    continue;
                }
                String name = operation.function + failure.suffix();
                Trait[] traits = failure == OnBadValue.THROW ? new Trait[] {Trait.MAY_THROW} : new Trait[0];
                r.add(name, failure == OnBadValue.THROW ? operation.aliases() : List.of(),
                        WideArithmetic.withAddresses((a, c) -> resolve(name, a, operation, failure)), traits);
            }
        }
        Takes decimals = Takes.takes(DecimalType.class::isInstance, DecimalType.class::isInstance)
                .optional(Takes.INTEGER);
        r.add("multiplyDecimal", decimals, (a, c) -> DecimalArithmetic.atScale("multiplyDecimal", a, false),
                Trait.MAY_THROW);
        r.add("divideDecimal", decimals, (a, c) -> DecimalArithmetic.atScale("divideDecimal", a, true),
                Trait.MAY_THROW);
        r.add("gcd", WideArithmetic.binary("gcd", (a, c) -> divisors("gcd", a, false)), Trait.MAY_THROW);
        r.add("lcm", WideArithmetic.binary("lcm", (a, c) -> divisors("lcm", a, true)), Trait.MAY_THROW);
    }

    private static Resolved resolve(String name, List<Argument> a, Operation operation, OnBadValue failure) {
        Signatures.count(name, a, 2);
        DataType left = a.get(0).type();
        DataType right = a.get(1).type();
        if ((left instanceof DecimalType || right instanceof DecimalType) && failure != OnBadValue.NULL) {
            return DecimalArithmetic.divide(name, a, operation == Operation.QUOTIENT, failure == OnBadValue.THROW);
        }
        if (WideArithmetic.isAnyWide(a) && NumberRules.isAnyNumber(left) && NumberRules.isAnyNumber(right)) {
            return wide(operation, left, right, failure);
        }
        boolean ofTime = operation != Operation.QUOTIENT && NumberRules.isInteger(right)
                && (left == DateType.DATE || left instanceof DateTimeType);
        NumberType x = ofTime ? NumberRules.integer(false, TypeTraits.widthBytes(left)) : NumberRules.number(left);
        NumberType y = NumberRules.number(right);
        if (x == null || y == null) {
            throw Signatures.illegalPair(name, a);
        }
        NumberType type = operation.result(x, y);
        DataType shown = failure.resultType(type);
        if (x.isFloating() || y.isFloating()) {
            return new Resolved(shown, (columns, n) -> floating(operation, type, x, y, columns, n, failure));
        }
        return new Resolved(shown, (columns, n) -> {
            LongInput in = LongInput.of(columns[0], x);
            LongInput by = LongInput.of(columns[1], y);
            long[] out = new long[n];
            byte[] failed = new byte[n];
            for (int i = 0; i < n; i++) {
                String reason = refusal(in.at(i), by.at(i), x, y);
                if (reason == null) {
                    out[i] = operation == Operation.QUOTIENT ? quotient(in.at(i), by.at(i), x, y)
                            : remainder(in.at(i), by.at(i), x, y);
                    if (operation == Operation.POSITIVE_REMAINDER && x.isSigned() && out[i] < 0) {
                        out[i] += Math.abs(by.at(i));
                    }
                } else {
                    fail(reason, failure, failed, i);
                }
            }
            return failure.result(ColumnShapes.ofLongs(type, out, n), failed);
        });
    }

    /** The same rules where an operand has 128 or 256 bits. */
    private static Resolved wide(Operation operation, DataType left, DataType right, OnBadValue failure) {
        Shape x = left.shape();
        Shape y = right.shape();
        boolean hasFloat = NumberRules.isFloating(left) || NumberRules.isFloating(right);
        DataType type = hasFloat && operation != Operation.QUOTIENT ? NumberType.FLOAT64 : switch (operation) {
            case QUOTIENT -> WideIntegerType.integer(x.isSigned() || y.isSigned(), x.widthBytes());
            case REMAINDER ->
                WideIntegerType.integer(x.isSigned(), y.widthBytes() * (x.isSigned() && y.widthBytes() < 8 ? 2 : 1));
            case POSITIVE_REMAINDER -> WideIntegerType.integer(false, y.widthBytes());
        };
        return new Resolved(failure.resultType(type),
                hasFloat ? (columns, n) -> floating(operation, type, left, right, columns, n, failure)
                        : (columns, n) -> wideIntegers(operation, type, x, y, columns, n, failure));
    }

    private static Column wideIntegers(Operation operation, DataType type, Shape x, Shape y, Column[] columns, int n,
            OnBadValue failure) {
        BigInteger least = BigInteger.ONE.shiftLeft(x.widthBytes() * 8 - 1).negate();
        byte[] failed = new byte[n];
        Column values = WideIntegers.column(type.shape(), n, row -> {
            BigInteger a = WideIntegers.at(columns[0], row, x.isSigned());
            BigInteger b = WideIntegers.at(columns[1], row, y.isSigned());
            if (b.signum() == 0 || a.equals(least) && b.negate().equals(BigInteger.ONE)) {
                fail(b.signum() == 0 ? "Division by zero" : "Division of minimal signed number by minus one", failure,
                        failed, row);
                return BigInteger.ZERO;
            }
            int width = Math.max(x.widthBytes(), y.widthBytes());
            if (operation == Operation.QUOTIENT) {
                boolean isSigned = x.isSigned() || y.isSigned();
                return WideIntegers.wrap(a, x.widthBytes(), isSigned).divide(WideIntegers.wrap(b, width, isSigned));
            }
            boolean isSigned = (x.isSigned() || x.widthBytes() < width) && (y.isSigned() || y.widthBytes() < width);
            BigInteger rest = WideIntegers.wrap(a, width, isSigned).remainder(WideIntegers.wrap(b, width, isSigned));
            return operation == Operation.POSITIVE_REMAINDER && rest.signum() < 0 ? rest.add(b.abs()) : rest;
        });
        return failure.result(values, failed);
    }

    private static void fail(String reason, OnBadValue failure, byte[] failed, int row) {
        if (failure == OnBadValue.THROW) {
            throw new UserException(ErrorCode.ILLEGAL_DIVISION, reason);
        }
        failed[row] = 1;
    }

    /** Why the processor would refuse it, or null. */
    private static @org.jspecify.annotations.Nullable String refusal(long a, long b, NumberType x, NumberType y) {
        if (b == 0) {
            return "Division by zero";
        }
        boolean least = x.isSigned() && y.isSigned() && b == -1 && a == Long.MIN_VALUE >> 64 - x.widthBytes() * 8;
        return least ? "Division of minimal signed number by minus one" : null;
    }

    /** Where one is signed, the other is taken as signed in its own width. */
    private static long quotient(long a, long b, NumberType x, NumberType y) {
        if (!x.isSigned() && !y.isSigned()) {
            return Long.divideUnsigned(a, b);
        }
        int shiftA = 64 - x.widthBytes() * 8;
        int shiftB = 64 - y.widthBytes() * 8;
        return (a << shiftA >> shiftA) / (b << shiftB >> shiftB);
    }

    /** By C++'s conversions: in the wider type of 32 bits at least, which is unsigned when that one is. */
    private static long remainder(long a, long b, NumberType x, NumberType y) {
        int width = Math.max(4, Math.max(x.widthBytes(), y.widthBytes()));
        boolean unsigned = !x.isSigned() && x.widthBytes() == width || !y.isSigned() && y.widthBytes() == width;
        if (!unsigned) {
            return a % b;
        }
        long mask = width == 4 ? 0xFFFFFFFFL : -1;
        return Long.remainderUnsigned(a & mask, b & mask);
    }

    private static Column floating(Operation operation, DataType type, DataType x, DataType y, Column[] columns,
            int n, OnBadValue failure) {
        DoubleInput in = DoubleInput.of(columns[0], x);
        DoubleInput by = DoubleInput.of(columns[1], y);
        byte[] failed = new byte[n];
        if (operation == Operation.QUOTIENT) {
            double[] out = new double[n];
            double limit = Math.scalb(1.0, TypeTraits.widthBytes(type) * 8 - 1);
            for (int i = 0; i < n; i++) {
                double quotient = in.at(i) / by.at(i);
                if (by.at(i) == 0) {
                    fail("Division by zero", failure, failed, i);
                } else if (!(Math.abs(quotient) < limit)) {
                    fail("Cannot perform integer division, because it will produce infinite or too large number",
                            failure, failed, i);
                } else {
                    out[i] = quotient;
                }
            }
            Column whole = type instanceof WideIntegerType
                    ? WideIntegers.column(type.shape(), n, row -> new BigDecimal(out[row]).toBigInteger())
                    : Kernels.longs(type, n, row -> (long) out[row]);
            return failure.result(whole, failed);
        }
        double[] out = new double[n];
        for (int i = 0; i < n; i++) {
            double quotient = in.at(i) / by.at(i);
            out[i] = in.at(i) - (quotient < 0 ? Math.ceil(quotient) : Math.floor(quotient)) * by.at(i);
            if (operation == Operation.POSITIVE_REMAINDER && out[i] < 0) {
                out[i] += Math.abs(by.at(i));
            }
            failed[i] = (byte) (by.at(i) == 0 ? 1 : 0);
        }
        return failure.result(ColumnShapes.ofDoubles(type, out, n), failed);
    }

    private static Resolved divisors(String name, List<Argument> a, boolean multiple) {
        Signatures.count(name, a, 2);
        NumberType x = NumberRules.number(a.get(0).type());
        NumberType y = NumberRules.number(a.get(1).type());
        if (x == null || y == null || x.isFloating() || y.isFloating()) {
            throw Signatures.illegalPair(name, a);
        }
        NumberType type = NumberRules.sum(x, y);
        return new Resolved(type, (columns, n) -> {
            LongInput left = LongInput.of(columns[0], x);
            LongInput right = LongInput.of(columns[1], y);
            return Kernels.longs(type, n, row -> {
                String reason = refusal(left.at(row), right.at(row), x, y);
                reason = reason == null ? refusal(right.at(row), left.at(row), y, x) : reason;
                if (reason != null) {
                    throw new UserException(ErrorCode.ILLEGAL_DIVISION, reason);
                }
                if (type.isSigned() && (left.at(row) == Long.MIN_VALUE || right.at(row) == Long.MIN_VALUE)) {
                    throw new UserException(ErrorCode.DECIMAL_OVERFLOW, "Intermediate result overflow (signed a = "
                            + left.at(row) + ", signed b = " + right.at(row) + ")");
                }
                long p = type.isSigned() ? Math.abs(left.at(row)) : left.at(row);
                long q = type.isSigned() ? Math.abs(right.at(row)) : right.at(row);
                long part = common(p, q);
                if (multiple && (type.isSigned() ? Math.multiplyHigh(p / part, q) != 0 || p / part * q < 0
                        : Math.unsignedMultiplyHigh(Long.divideUnsigned(p, part), q) != 0)) {
                    throw new UserException(ErrorCode.DECIMAL_OVERFLOW, "Intermediate result overflow (a = "
                            + left.at(row) + ", b = " + right.at(row) + ")");
                }
                return multiple ? Long.divideUnsigned(p, part) * q : part;
            });
        });
    }

    /** The greatest common divisor of unsigned numbers. */
    private static long common(long a, long b) {
        long x = a;
        long y = b;
        while (y != 0) {
            long rest = Long.remainderUnsigned(x, y);
            x = y;
            y = rest;
        }
        return x;
    }
}
