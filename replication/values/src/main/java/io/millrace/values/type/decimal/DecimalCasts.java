package io.millrace.values.type.decimal;

import io.millrace.values.column.Append;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.column.WideIntegers;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.Integers;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.NoCommonType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueCast;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberCasts;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Between decimals and numbers. Digits beyond the scale are cut; what does not fit throws DECIMAL_OVERFLOW (407). */
final class DecimalCasts {
    private DecimalCasts() {}

    static @Nullable Conversion of(DataType from, DataType to) {
        if (to instanceof DecimalType d) {
            if (NumberRules.isFloating(from)) {
                return column -> fromFloat(column, from, d);
            }
            return from instanceof DecimalType || NumberRules.isInteger(from)
                    ? column -> rescale(column, from, d)
                    : null;
        }
        if (from instanceof DecimalType f) {
            if (to instanceof NumberType n) {
                return n.isFloating() ? column -> NumberCasts.toFloat(column, f, n) : column -> toInteger(column, f, n);
            }
            if (to == BoolType.BOOL) {
                return DecimalCasts::toBool;
            }
        }
        return null;
    }

    private static Column toBool(Column column) {
        byte[] out = new byte[column.rowCount()];
        for (int i = 0; i < out.length; i++) {
            out[i] = (byte) (WideIntegers.at(column, i).signum() == 0 ? 0 : 1);
        }
        return ColumnShapes.ofBytes(out, out.length);
    }

    private static Column rescale(Column column, DataType from, DecimalType to) {
        int shift = to.scale() - from.scale();
        Column inLongs = LongDecimals.map(to, column, from, value -> shift < 0
                ? value / LongDecimals.timesPowerOfTen(1, -shift)
                : LongDecimals.timesPowerOfTen(value, shift));
        if (inLongs != null) {
            return inLongs;
        }
        ColumnBuilder out = to.newBuilder(column.rowCount());
        boolean isSigned = TypeTraits.isSigned(from);
        BigInteger factor = BigInteger.TEN.pow(Math.abs(shift));
        for (int i = 0; i < column.rowCount(); i++) {
            BigInteger value = WideIntegers.at(column, i, isSigned);
            append(out, shift < 0 ? value.divide(factor) : value.multiply(factor), to);
        }
        return out.build();
    }

    private static Column fromFloat(Column column, DataType from, DecimalType to) {
        DoubleInput in = DoubleInput.of(column, from);
        double factor = Math.pow(10, to.scale());
        // In the float's own precision: 0.1 as a Float32 is 0.1 with six digits, not 0.100000001 cut.
        IntToDoubleFunction scaled = from == NumberType.FLOAT32 ? row -> (float) in.at(row) * (float) factor
                : row -> in.at(row) * factor;
        Column inLongs = LongDecimals.of(to, column.rowCount(), row -> truncateExact(scaled.applyAsDouble(row)));
        if (inLongs != null) {
            return inLongs;
        }
        ColumnBuilder out = to.newBuilder(column.rowCount());
        for (int i = 0; i < column.rowCount(); i++) {
            double v = scaled.applyAsDouble(i);
            if (Double.isNaN(v) || Double.isInfinite(v)) {
                throw new UserException(ErrorCode.DECIMAL_OVERFLOW,
                        "Decimal convert overflow. Cannot convert infinity or NaN to decimal");
            }
            append(out, new BigDecimal(v).setScale(0, RoundingMode.DOWN).toBigInteger(), to);
        }
        return out.build();
    }

    private static long truncateExact(double value) {
        if (Math.abs(value) < 0x1p63) {
            return (long) value;
        }
        throw new ArithmeticException("no long has " + value);
    }

    private static void append(ColumnBuilder out, BigInteger unscaled, DecimalType to) {
        if (!WideIntegers.append(out, unscaled)) {
            throw new UserException(ErrorCode.DECIMAL_OVERFLOW,
                    "Decimal convert overflow: " + new BigDecimal(unscaled, to.scale())
                            .toPlainString() + " does not fit " + to.text());
        }
    }

    private static Column toInteger(Column column, DecimalType from, NumberType to) {
        BigInteger factor = BigInteger.TEN.pow(from.scale());
        Shape shape = to.shape();
        long[] out = new long[column.rowCount()];
        for (int i = 0; i < out.length; i++) {
            BigInteger whole = WideIntegers.at(column, i).divide(factor);
            if (!WideIntegers.fits(whole, shape)) {
                throw new UserException(ErrorCode.DECIMAL_OVERFLOW,
                        "Convert overflow: " + whole + " does not fit " + to.text());
            }
            out[i] = whole.longValue();
        }
        return ColumnShapes.ofLongs(to, out, out.length);
    }

    /** Of decimals and numbers. */
    static DataType common(List<DataType> types) {
        int scale = 0;
        int digits = 0;
        for (DataType t : types) {
            if (t instanceof DecimalType d) {
                scale = Math.max(scale, d.scale());
                digits = Math.max(digits, d.maxPrecision() - d.scale());
            } else if (NumberRules.isFloating(t)) {
                return NumberType.FLOAT64;
            } else {
                digits = Math.max(digits, switch (TypeTraits.widthBytes(t)) {
                    case 1 -> 3;
                    case 2 -> 5;
                    case 4 -> 10;
                    default -> TypeTraits.isSigned(t) ? 19 : 20;
                });
            }
        }
        int precision = digits + scale;
        if (precision > 76) {
            throw NoCommonType.of(types, "some of them have no lossless conversion to Decimal");
        }
        return new DecimalType(precision <= 9 ? 9 : precision <= 18 ? 18 : precision <= 38 ? 38 : 76, scale);
    }

    /** From integers and decimals, while the result fits a long. */
    static @Nullable ValueCast ofValue(DataType from, DecimalType to) {
        int shift = to.scale() - from.scale();
        if (!(from instanceof DecimalType || NumberRules.isInteger(from)) || Math.abs(shift) > 18) {
            return null;
        }
        long up = Integers.powerOfTen(Math.max(0, shift));
        long down = Integers.powerOfTen(Math.max(0, -shift));
        long most = (to.widthBytes() == 4 ? Integer.MAX_VALUE : Long.MAX_VALUE) / up;
        long least = TypeTraits.isSigned(from) ? -most : 0;
        byte[] scratch = new byte[to.widthBytes()];
        return (bits, out) -> {
            long cut = bits / down;
            if (cut < least || cut > most) {
                return false;
            }
            if (scratch.length > Long.BYTES) {
                WideIntegers.appendLong(out, cut * up, true, scratch);
            } else {
                Append.bits(out, cut * up);
            }
            return true;
        };
    }
}
