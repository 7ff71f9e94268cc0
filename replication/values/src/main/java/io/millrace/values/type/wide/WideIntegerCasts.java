package io.millrace.values.type.wide;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.WideIntegers;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberCasts;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.TimeType;
import io.millrace.values.type.uuid.UuidType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Integers wrap around, floats are cut towards zero, and decimals must fit. */
final class WideIntegerCasts {
    private static final BigInteger MIN_LONG = BigInteger.valueOf(Long.MIN_VALUE);
    private static final BigInteger MAX_LONG = BigInteger.valueOf(Long.MAX_VALUE);

    private WideIntegerCasts() {}

    static @Nullable Conversion toWide(DataType from, WideIntegerType to, CastContext context) {
        if (WideIntegerType.isAnyInteger(from) || from instanceof EnumType) {
            return column -> resize(column, TypeTraits.isSigned(from), to);
        }
        if (NumberRules.isFloating(from)) {
            return column -> {
                DoubleInput in = DoubleInput.of(column, from);
                return WideIntegers.column(to.shape(), column.rowCount(), row -> wholePart(in.at(row), to));
            };
        }
        if (from instanceof DecimalType) {
            return rescale(from, to);
        }
        if (TimeType.isTime(from)) {
            Conversion toLong = context.between(from, NumberType.INT64);
            return column -> resize(toLong.apply(column), true, to);
        }
        return from == UuidType.UUID && to == WideIntegerType.UINT128 ? WideIntegerCasts::swapHalves : null;
    }

    static @Nullable Conversion fromWide(WideIntegerType from, DataType to, CastContext context) {
        if (NumberRules.isFloating(to) || to == BoolType.BOOL) {
            Conversion fromDouble = context.between(NumberType.FLOAT64, to);
            return column -> fromDouble.apply(NumberCasts.toFloat(column, from, NumberType.FLOAT64));
        }
        if (to instanceof NumberType || to instanceof DateTimeType) {
            return column -> {
                long[] out = new long[column.rowCount()];
                Arrays.setAll(out, row -> ((FixedBytesColumn) column).wordAt(row, 0));
                return ColumnShapes.ofLongs(to, out, out.length);
            };
        }
        if (TimeType.isTime(to)) {
            Conversion fromLong = context.between(NumberType.INT64, to);
            return column -> fromLong.apply(WideIntegers.column(NumberType.INT64.shape(), column.rowCount(),
                    row -> WideIntegers.at(column, row, from.isSigned()).max(MIN_LONG).min(MAX_LONG)));
        }
        return to instanceof DecimalType ? rescale(from, to) : null;
    }

    private static Column resize(Column column, boolean isSigned, WideIntegerType to) {
        ColumnBuilder out = to.newBuilder(column.rowCount());
        WideValue value = new WideValue(to.widthBytes());
        for (int row = 0; row < column.rowCount(); row++) {
            value.load(column, row, isSigned);
            value.appendTo(out);
        }
        return out.build();
    }

    private static BigInteger wholePart(double value, DataType to) {
        if (!Double.isFinite(value)) {
            throw new UserException(ErrorCode.CANNOT_CONVERT_TYPE, "Cannot convert " + value + " to " + to.text());
        }
        return new BigDecimal(value).toBigInteger();
    }

    private static Conversion rescale(DataType from, DataType to) {
        return column -> WideIntegers.column(to.shape(), column.rowCount(), row -> {
            BigDecimal value = new BigDecimal(WideIntegers.at(column, row, TypeTraits.isSigned(from)), from.scale());
            BigInteger stored = value.setScale(to.scale(), RoundingMode.DOWN).unscaledValue();
            if (!WideIntegers.fits(stored, to.shape())) {
                throw new UserException(ErrorCode.DECIMAL_OVERFLOW,
                        "Convert overflow: " + value.toPlainString() + " does not fit " + to.text());
            }
            return stored;
        });
    }

    private static Column swapHalves(Column column) {
        FixedBytesColumn in = (FixedBytesColumn) column;
        byte[] out = new byte[Allowance.arrayLength(in.sizeBytes(), 1)];
        for (int i = 0; i < out.length; i++) {
            out[i] = in.bytes()[in.startAt(0) + (i ^ 8)];
        }
        return new FixedBytesColumn(out, 16, 0, in.rowCount());
    }
}
