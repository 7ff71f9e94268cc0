package io.millrace.formats.columnar;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.input.TypedInput;
import io.millrace.values.text.TextEscapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.UUID;

/** Puts the current value of a cursor into a column. */
final class ColumnarScalars {
    private static final long JULIAN_DAY_OF_1970 = 2_440_588;
    private static final long MICROS_PER_DAY = 86_400_000_000L;
    private static final long MAX_DAYS_IN_NANOS = Long.MAX_VALUE / MICROS_PER_DAY / 1000;

    private ColumnarScalars() {}

    static Runnable of(ColumnarField field, FieldCursor in, TypedInput to) {
        in.digits = field.scale();
        boolean isString = TypeTraits.plain(to.type()) == StringType.STRING;
        Runnable fixed = () -> to.putFixedBytes(in.bytes, in.from, in.length);
        return switch (field.kind()) {
            case BOOLEAN -> () -> to.putBoolean(in.bits != 0);
            case SIGNED -> () -> to.putLong(in.bits);
            case UNSIGNED -> () -> to.putUnsigned(in.bits);
            case HALF_FLOAT -> () -> to.putFloat(Float.float16ToFloat((short) in.bits));
            case FLOAT -> () -> to.putFloat(Float.intBitsToFloat((int) in.bits));
            case DOUBLE -> () -> to.putDouble(Double.longBitsToDouble(in.bits));
            case DAY -> () -> to.putDay((int) in.bits);
            case INSTANT -> instant(field, in, to);
            case DECIMAL -> () -> to.putDecimal(in.bits, in.digits);
            case BIG_ENDIAN_DECIMAL -> () -> to.putDecimal(in.bytes, in.from, in.length, in.digits);
            case JULIAN_INSTANT -> () -> putJulian(in, to);
            case BYTES -> () -> to.putBytes(in.bytes, in.from, in.length);
            case FIXED_BYTES -> fixed;
            case UUID_BYTES -> isString ? () -> putUuidText(in, to) : fixed;
            case NULL -> to::putNull;
            case LIST, RECORD, UNION, UNSUPPORTED ->
                throw ColumnarBytes.unsupported("The type of field " + field.name());
        };
    }

    private static Runnable instant(ColumnarField field, FieldCursor in, TypedInput to) {
        DataType type = TypeTraits.plain(to.type());
        // A zone that is unknown here must not fail a column that has no use for it.
        if (field.zone().isEmpty() || type instanceof DateTimeType || type instanceof DateTime64Type
                || type instanceof NumberType || type instanceof DecimalType) {
            return () -> to.putInstant(in.bits, in.digits);
        }
        try {
            ZoneId zone = ZoneId.of(field.zone(), ZoneId.SHORT_IDS);
            return () -> to.putInstant(in.bits, in.digits, zone);
        } catch (DateTimeException e) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Unknown time zone " + TextEscapes.quote(field.zone()) + " of field " + field.name(), e);
        }
    }

    private static void putJulian(FieldCursor in, TypedInput to) {
        ByteBuffer value = ColumnarBytes.wrap(in.bytes);
        long nanos = value.getLong(in.from);
        long day = ColumnarBytes.upTo(100_000_000, value.getInt(in.from + Long.BYTES), "a Julian day")
                - JULIAN_DAY_OF_1970;
        if (Math.abs(day) < MAX_DAYS_IN_NANOS) {
            to.putInstant(day * MICROS_PER_DAY * 1000 + nanos, 9);
        } else {
            to.putInstant(day * MICROS_PER_DAY + nanos / 1000, 6);
        }
    }

    private static void putUuidText(FieldCursor in, TypedInput to) {
        ByteBuffer value = ByteBuffer.wrap(in.bytes, in.from, in.length);
        byte[] text = new UUID(value.getLong(), value.getLong()).toString().getBytes(StandardCharsets.US_ASCII);
        to.putStored(text, 0, text.length);
    }
}
