package io.millrace.sql.table;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeOfDayType;
import io.millrace.values.type.tuple.TupleType;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** Makes columns of valid random values. Used by one thread. */
record RandomColumns(RandomGenerator random, int maxStringLength, int maxArrayLength) {
    private static final int ROWS_PER_NULL = 16;
    private static final int MAX_LONG_DIGITS = 18;

    Column next(DataType type, int count) {
        return switch (type) {
            case LowCardinalityType low -> ColumnShapes.toDictionary(low, next(low.inner(), count));
            case NullableType _ -> ColumnShapes.withMask(next(TypeTraits.withoutNullable(type), count), nulls(count));
            case ArrayType array -> arrays(array.element(), count, this);
            case MapType map -> arrays(map.entry(), count, this);
            case TupleType tuple ->
                new TupleColumn(tuple.elements().stream().map(element -> next(element, count)).toList(), count);
            case StringType _ -> strings(count);
            // In these types, not every pattern of bits is a value.
            case BoolType _ -> integers(type, count, () -> random.nextInt(2));
            case EnumType names ->
                integers(type, count, () -> names.entries().get(random.nextInt(names.entries().size())).value());
            case DateType _ -> integers(type, count, () -> random.nextInt(1 << Short.SIZE));
            case DateTime64Type time ->
                integers(type, count, () -> random.nextLong(Math.powExact(10L, time.precision()) << Integer.SIZE));
            case TimeOfDayType time -> integers(type, count, () -> random.nextLong(time.maxTicks()));
            case DecimalType decimal -> decimals(decimal, count);
            default -> anyBits(type, count);
        };
    }

    private Column anyBits(DataType type, int count) {
        int width = type.shape().widthBytes();
        if (width == 0 || NothingType.isNothing(type)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "generateRandom does not support the type " + type.text());
        }
        if (type.shape() instanceof Shape.OfInteger) {
            return integers(type, count, random::nextLong);
        }
        if (type.shape() instanceof Shape.OfFloat) {
            double[] values = new double[Allowance.arrayLength(count, Double.BYTES)];
            Arrays.setAll(values, _ -> width == Float.BYTES ? Float.intBitsToFloat(random.nextInt())
                    : Double.longBitsToDouble(random.nextLong()));
            return ColumnShapes.ofDoubles(type, values, count);
        }
        byte[] bytes = new byte[Allowance.arrayLength((long) count * width, 1)];
        random.nextBytes(bytes);
        return new FixedBytesColumn(bytes, width, 0, count);
    }

    private static Column integers(DataType type, int count, LongSupplier source) {
        long[] values = new long[Allowance.arrayLength(count, Long.BYTES)];
        Arrays.setAll(values, _ -> source.getAsLong());
        return ColumnShapes.ofLongs(type, values, count);
    }

    /** Of a wide decimal, only 18 digits are random. */
    private Column decimals(DecimalType type, int count) {
        int digits = Math.min(type.precision(), MAX_LONG_DIGITS);
        DecimalType narrow = new DecimalType(digits, Math.max(type.scale() - (type.precision() - digits), 0));
        long bound = Math.powExact(10L, digits);
        return Casts.of(narrow, type, ZoneOffset.UTC)
                .apply(integers(narrow, count, () -> random.nextLong(1 - bound, bound)));
    }

    private byte[] nulls(int count) {
        byte[] mask = new byte[Allowance.arrayLength(count, 1)];
        for (int row = 0; row < count; row++) {
            mask[row] = (byte) (random.nextInt(ROWS_PER_NULL) == 0 ? 1 : 0);
        }
        return mask;
    }

    /** @param lengths chooses the lengths of the arrays */
    Column arrays(DataType element, int count, RandomColumns lengths) {
        int[] offsets = lengths.offsets(count, maxArrayLength);
        return new ArrayColumn(offsets, 0, count, next(element, offsets[count]));
    }

    private Column strings(int count) {
        int[] offsets = offsets(count, maxStringLength);
        byte[] bytes = new byte[Allowance.arrayLength(offsets[count], 1)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) random.nextInt(' ', '~' + 1);
        }
        return new StringColumn(bytes, offsets, 0, count);
    }

    private int[] offsets(int count, int maxLength) {
        int[] offsets = new int[Allowance.arrayLength(count + 1L, Integer.BYTES)];
        for (int row = 0; row < count; row++) {
            // A sum that is cut here is too long for an array, and is refused as that.
            offsets[row + 1] = (int) Math.min(Integer.MAX_VALUE, offsets[row] + random.nextLong(maxLength + 1L));
        }
        return offsets;
    }
}
