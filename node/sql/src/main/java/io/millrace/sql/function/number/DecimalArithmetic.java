package io.millrace.sql.function.number;

import static io.millrace.values.type.decimal.LongDecimals.timesPowerOfTen;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.WideIntegers;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.decimal.LongDecimals;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.wide.WideIntegerType;
import java.math.BigInteger;
import java.util.List;
import java.util.function.LongBinaryOperator;
import java.util.function.UnaryOperator;

/** Arithmetic with decimals: the wider precision, the scale by ClickHouse's rules; a float operand makes a float. */
final class DecimalArithmetic {
    private static final int MAX_PRECISION = 76;

    private DecimalArithmetic() {}

    static Resolved resolve(String name, List<Argument> a) {
        DataType left = a.get(0).type();
        DataType right = a.get(1).type();
        if (NumberRules.isFloating(left) || NumberRules.isFloating(right)) {
            return ArithmeticFunctions.doubles(NumberType.FLOAT64, a, switch (name) {
                case "plus" -> Double::sum;
                case "minus" -> (x, y) -> x - y;
                case "multiply" -> (x, y) -> x * y;
                case "divide" -> (x, y) -> x / y;
                default -> throw Signatures.illegalPair(name, a);
            });
        }
        if (!isExact(left) || !isExact(right)) {
            throw Signatures.illegalPair(name, a);
        }
        int p = left.scale();
        int q = right.scale();
        int scale = switch (name) {
            case "plus", "minus" -> Math.max(p, q);
            case "multiply" -> p + q;
            case "divide" -> left instanceof DecimalType ? p : q;
            default -> throw Signatures.illegalPair(name, a);
        };
        int precision = Math.max(precision(left), precision(right));
        if (scale > precision) {
            throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                    "Decimal result's scale is bigger than type's precision");
        }
        if (name.equals("divide") && left instanceof DecimalType && q > p) {
            throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                    "Decimal result's scale is less than argument's one");
        }
        DecimalType type = new DecimalType(precision, scale);
        int leftPower = name.equals("divide") ? scale - p + q : name.equals("multiply") ? 0 : scale - p;
        int rightPower = name.equals("divide") || name.equals("multiply") ? 0 : scale - q;
        LongBinaryOperator exact = switch (name) {
            case "plus" -> (x, y) -> Math.addExact(timesPowerOfTen(x, leftPower), timesPowerOfTen(y, rightPower));
            case "minus" -> (x, y) -> Math.subtractExact(timesPowerOfTen(x, leftPower), timesPowerOfTen(y, rightPower));
            case "multiply" -> Math::multiplyExact;
            default -> (x, y) -> Math.divideExact(timesPowerOfTen(x, leftPower), y);
        };
        BigInteger raiseLeft = BigInteger.TEN.pow(leftPower);
        BigInteger raiseRight = BigInteger.TEN.pow(rightPower);
        return new Resolved(type, (columns, n) -> {
            Column inLongs = LongDecimals.combine(type, columns[0], left, columns[1], right, exact);
            if (inLongs != null) {
                return inLongs;
            }
            ColumnBuilder out = type.newBuilder(n);
            for (int i = 0; i < n; i++) {
                BigInteger x = value(columns[0], left, i).multiply(raiseLeft);
                BigInteger y = value(columns[1], right, i).multiply(raiseRight);
                if (name.equals("divide") && y.signum() == 0) {
                    throw new UserException(ErrorCode.ILLEGAL_DIVISION, "Division by zero");
                }
                BigInteger result = switch (name) {
                    case "plus" -> x.add(y);
                    case "minus" -> x.subtract(y);
                    case "multiply" -> x.multiply(y);
                    default -> x.divide(y);
                };
                append(out, result);
            }
            return out.build();
        });
    }

    /**
     * intDiv and modulo. A remainder is taken of the digits as they are kept, without a common scale: 7.5 % 2 is 0.1, as in
     * ClickHouse.
     */
    static Resolved divide(String name, List<Argument> a, boolean quotient, boolean strict) {
        DataType left = a.get(0).type();
        DataType right = a.get(1).type();
        if (NumberRules.isFloating(left) || NumberRules.isFloating(right)) {
            return ArithmeticFunctions.doubles(NumberType.FLOAT64, a, quotient ? (x, y) -> Math.rint(x / y)
                    : (x, y) -> x - (x / y < 0 ? Math.ceil(x / y) : Math.floor(x / y)) * y);
        }
        if (!isExact(left) || !isExact(right)) {
            throw Signatures.illegalPair(name, a);
        }
        int p = left.scale();
        int q = right.scale();
        if (left instanceof DecimalType && q > p) {
            throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                    "Decimal result's scale is less than argument's one");
        }
        DataType type = !quotient ? new DecimalType(Math.max(precision(left), precision(right)), Math.max(p, q))
                : WideIntegerType.integer(true, left instanceof WideIntegerType wide ? wide.widthBytes()
                        : Math.min(8, TypeTraits.widthBytes(left)));
        BigInteger raiseLeft = BigInteger.TEN.pow(quotient ? Math.max(0, q - p) : 0);
        BigInteger raiseRight = BigInteger.TEN.pow(quotient ? Math.max(0, p - q) : 0);
        return new Resolved(type, (columns, n) -> {
            ColumnBuilder out = type.newBuilder(n);
            for (int i = 0; i < n; i++) {
                BigInteger x = value(columns[0], left, i).multiply(raiseLeft);
                BigInteger y = value(columns[1], right, i).multiply(raiseRight);
                if (y.signum() == 0 && strict) {
                    throw new UserException(ErrorCode.ILLEGAL_DIVISION, "Division by zero");
                }
                BigInteger result = y.signum() == 0 ? BigInteger.ZERO : quotient ? x.divide(y) : x.remainder(y);
                if (quotient) {
                    WideIntegers.appendWrapped(out, result);
                } else {
                    append(out, result);
                }
            }
            return out.build();
        });
    }

    /** multiplyDecimal and divideDecimal: exact, then cut to the third argument or else to the larger scale. */
    static Resolved atScale(String name, List<Argument> a, boolean isDivision) {
        int p = a.get(0).type().scale();
        int q = a.get(1).type().scale();
        long scale = a.size() > 2 ? Signatures.constantInteger(name, a, 2) : Math.max(p, q);
        if (scale < 0 || scale > MAX_PRECISION) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "The scale of function " + name + " must be from 0 to " + MAX_PRECISION + ", not " + scale);
        }
        DecimalType type = new DecimalType(MAX_PRECISION, (int) scale);
        BigInteger raise = BigInteger.TEN.pow((int) scale + (isDivision ? q : 0));
        BigInteger lower = BigInteger.TEN.pow(p + (isDivision ? 0 : q));
        return new Resolved(type, (columns, n) -> {
            ColumnBuilder out = type.newBuilder(n);
            for (int i = 0; i < n; i++) {
                BigInteger x = value(columns[0], a.get(0).type(), i).multiply(raise);
                BigInteger y = value(columns[1], a.get(1).type(), i);
                if (isDivision && y.signum() == 0) {
                    throw new UserException(ErrorCode.ILLEGAL_DIVISION, "Division by zero");
                }
                append(out, isDivision ? x.divide(y.multiply(lower)) : x.multiply(y).divide(lower));
            }
            return out.build();
        });
    }

    private static void append(ColumnBuilder out, BigInteger value) {
        if (!WideIntegers.append(out, value)) {
            throw new UserException(ErrorCode.DECIMAL_OVERFLOW, "Decimal math overflow");
        }
    }

    static Resolved unary(DecimalType type, UnaryOperator<BigInteger> operator) {
        return new Resolved(type, (columns, n) -> {
            ColumnBuilder out = type.newBuilder(n);
            for (int i = 0; i < n; i++) {
                append(out, operator.apply(WideIntegers.at(columns[0], i)));
            }
            return out.build();
        });
    }

    private static boolean isExact(DataType type) {
        return type instanceof DecimalType || WideIntegerType.isAnyInteger(type);
    }

    private static int precision(DataType type) {
        return type instanceof DecimalType d ? d.maxPrecision() : 9;
    }

    static BigInteger value(Column column, DataType type, int row) {
        return WideIntegers.at(column, row, TypeTraits.isSigned(type));
    }
}
