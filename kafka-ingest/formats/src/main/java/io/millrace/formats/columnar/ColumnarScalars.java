package io.millrace.formats.columnar;

import io.millrace.values.input.TypedInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.string.StringType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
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
            case INSTANT -> () -> to.putInstant(in.bits, in.digits);
            case DECIMAL -> () -> to.putDecimal(in.bits, in.digits);
            case BIG_ENDIAN_DECIMAL -> () -> to.putDecimal(in.bytes, in.from, in.length, in.digits);
            case JULIAN_INSTANT -> () -> putJulian(in, to);
            case BYTES -> () -> to.putBytes(in.bytes, in.from, in.length);
            case FIXED_BYTES -> fixed;
            case UUID_BYTES -> isString ? () -> putUuidText(in, to) : fixed;
            case NULL -> to::putNull;
            case LIST, RECORD, UNSUPPORTED -> throw ColumnarBytes.unsupported("The type of field " + field.name());
        };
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
