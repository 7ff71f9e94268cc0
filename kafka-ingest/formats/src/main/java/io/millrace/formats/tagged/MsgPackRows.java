package io.millrace.formats.tagged;

import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.input.TypedInput;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Integers;
import io.millrace.values.type.Schema;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.uuid.UuidType;

/** Reads MsgPack. A row is one value for each column, with nothing around them. */
public final class MsgPackRows extends TaggedRows {
    private static final int NANO_DIGITS = 9;

    public MsgPackRows(Schema schema, FormatSettings settings) {
        super(schema, settings);
    }

    @Override
    public int read() {
        for (int i = 0; i < inputs.length; i++) {
            if (at == limit) {
                throw failure(ErrorCode.INCORRECT_DATA, "The row has no value for column " + schema.field(i).name(),
                        limit);
            }
            isGiven[i] = bytes[at] != (byte) MsgPackCodes.NIL || !isNullDefault(i);
            if (isGiven[i]) {
                value(types[i], inputs[i]);
            } else {
                at++;
            }
        }
        return at;
    }

    private void value(StoredType type, TypedInput to) {
        int code = bytes[take(1)] & 0xFF;
        if (code < MsgPackCodes.FIX_MAP || code >= MsgPackCodes.NEGATIVE_FIX_INT) {
            type.putInteger((byte) code, to);
        } else if (code < MsgPackCodes.FIX_ARRAY) {
            map(code & 0x0F, type, to);
        } else if (code < MsgPackCodes.FIX_STR) {
            array(code & 0x0F, type, to);
        } else if (code < MsgPackCodes.NIL) {
            string(code & 0x1F, to);
        } else {
            longValue(code, type, to);
        }
    }

    private void longValue(int code, StoredType type, TypedInput to) {
        switch (code) {
            case MsgPackCodes.NIL -> to.putNull();
            case MsgPackCodes.FALSE, MsgPackCodes.TRUE -> to.putBoolean(code == MsgPackCodes.TRUE);
            case MsgPackCodes.FLOAT32 -> to.putFloat(Float.intBitsToFloat((int) unsigned(4)));
            case MsgPackCodes.FLOAT64 -> to.putDouble(Double.longBitsToDouble(unsigned(8)));
            case MsgPackCodes.UINT8, MsgPackCodes.UINT8 + 1, MsgPackCodes.UINT8 + 2, MsgPackCodes.UINT8 + 3 ->
                type.putUnsigned(unsigned(1 << code - MsgPackCodes.UINT8), to);
            case MsgPackCodes.INT8, MsgPackCodes.INT8 + 1, MsgPackCodes.INT8 + 2, MsgPackCodes.INT8 + 3 ->
                type.putInteger(signed(1 << code - MsgPackCodes.INT8), to);
            case MsgPackCodes.STR8, MsgPackCodes.STR8 + 1, MsgPackCodes.STR8 + 2 ->
                string(unsigned(1 << code - MsgPackCodes.STR8), to);
            case MsgPackCodes.BIN8, MsgPackCodes.BIN8 + 1, MsgPackCodes.BIN8 + 2 -> {
                long length = unsigned(1 << code - MsgPackCodes.BIN8);
                type.putBinary(bytes, take(length), (int) length, to);
            }
            case MsgPackCodes.ARRAY16, MsgPackCodes.ARRAY16 + 1 ->
                array(unsigned(2 << code - MsgPackCodes.ARRAY16), type, to);
            case MsgPackCodes.MAP16, MsgPackCodes.MAP16 + 1 -> map(unsigned(2 << code - MsgPackCodes.MAP16), type, to);
            case MsgPackCodes.EXT8, MsgPackCodes.EXT8 + 1, MsgPackCodes.EXT8 + 2 ->
                extension(unsigned(1 << code - MsgPackCodes.EXT8), type, to);
            case MsgPackCodes.FIX_EXT1, MsgPackCodes.FIX_EXT1 + 1, MsgPackCodes.FIX_EXT1 + 2, MsgPackCodes.FIX_EXT1 + 3,
                    MsgPackCodes.FIX_EXT16 ->
                extension(1L << code - MsgPackCodes.FIX_EXT1, type, to);
            default -> throw failure(ErrorCode.INCORRECT_DATA,
                    "No MsgPack value starts with 0x" + Integer.toHexString(code), at);
        }
    }

    private long signed(int widthBytes) {
        int from = take(widthBytes);
        long value = bytes[from];
        for (int i = 1; i < widthBytes; i++) {
            value = value << 8 | bytes[from + i] & 0xFF;
        }
        return value;
    }

    private long unsigned(int widthBytes) {
        return signed(widthBytes) & -1L >>> Long.SIZE - 8 * widthBytes;
    }

    private void string(long length, TypedInput to) {
        to.putBytes(bytes, take(length), (int) length);
    }

    private void array(long count, StoredType type, TypedInput to) {
        if (type.shape instanceof Shape.OfArray) {
            TypedInput element = to.beginList();
            for (long i = 0; i < count; i++) {
                value(type.inner[0], element);
            }
            to.endList();
        } else if (type.shape instanceof Shape.OfTuple && count == type.inner.length) {
            to.beginRecord();
            for (int i = 0; i < type.inner.length; i++) {
                value(type.inner[i], to.field(i));
            }
            to.endRecord();
        } else {
            throw type.cannotHold("a MsgPack array of " + count + " values");
        }
    }

    private void map(long count, StoredType type, TypedInput to) {
        if (!(type.plain instanceof MapType)) {
            throw type.cannotHold("a MsgPack map");
        }
        TypedInput entry = to.beginList();
        for (long i = 0; i < count; i++) {
            array(2, type.inner[0], entry);
        }
        to.endList();
    }

    private void extension(long length, StoredType type, TypedInput to) {
        int kind = bytes[take(1)];
        if (kind == MsgPackCodes.UUID_TYPE && length == 16 && type.plain == UuidType.UUID) {
            to.putFixedBytes(bytes, take(length), (int) length);
        } else if (kind == MsgPackCodes.TIMESTAMP_TYPE && length == 4) {
            to.putInstant(unsigned(4), 0);
        } else if (kind == MsgPackCodes.TIMESTAMP_TYPE && length == 8) {
            long both = unsigned(8);
            instant(both >>> 34, both & (1L << 34) - 1, type, to);
        } else if (kind == MsgPackCodes.TIMESTAMP_TYPE && length == 12) {
            instant(unsigned(4), signed(8), type, to);
        } else {
            throw type.cannotHold("the MsgPack extension " + kind + " of " + length + " bytes");
        }
    }

    private static void instant(long nanos, long seconds, StoredType type, TypedInput to) {
        int precision = type.plain instanceof DateTime64Type time ? time.precision() : 0;
        long unit = Integers.powerOfTen(precision);
        if (nanos >= Integers.powerOfTen(NANO_DIGITS)) {
            throw type.outOfRange(seconds + " s " + nanos + " ns");
        }
        if (seconds >= Long.MAX_VALUE / unit || seconds <= Long.MIN_VALUE / unit) {
            to.putInstant(seconds, 0); // at or beyond the edge of the type
        } else {
            to.putInstant(seconds * unit + nanos / Integers.powerOfTen(NANO_DIGITS - precision), precision);
        }
    }
}
