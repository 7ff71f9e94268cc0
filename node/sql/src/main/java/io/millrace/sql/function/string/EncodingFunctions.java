package io.millrace.sql.function.string;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.ArgumentCasts;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.Trait;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.Column;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.ShortBytes;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.Digits;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.state.StateType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.uuid.UuidType;
import io.millrace.values.type.wide.WideIntegerType;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.List;

/** hex, bin and base64. */
public final class EncodingFunctions implements FunctionFamily {
    private static final String HEX = "0123456789ABCDEF";
    private static final VarHandle CHARS = MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.LITTLE_ENDIAN);
    /** The two digits of each byte, the first in the low half. */
    private static final char[] HEX_PAIRS = new char[256];

    static {
        for (int value = 0; value < HEX_PAIRS.length; value++) {
            HEX_PAIRS[value] = (char) (HEX.charAt(value >> 4) | HEX.charAt(value & 15) << Byte.SIZE);
        }
    }

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("hex", (a, c) -> digits("hex", a, 4, c), Trait.ANY_CASE);
        r.add("bin", (a, c) -> digits("bin", a, 1, c), Trait.ANY_CASE);
        r.add("unhex", (a, c) -> Kernels.mapString("unhex", a, (b, from, end, out) -> unhex(b, from, end, out)),
                Trait.ANY_CASE);
        r.add("base64Encode", List.of("TO_BASE64"), Takes.takes(Takes.TEXT), (a, c) -> new Resolved(StringType.STRING,
                (columns, n) -> Base64Text.encode(StringInput.of(columns[0]), n)), Trait.ANY_CASE);
        r.add("base64Decode", List.of("FROM_BASE64"),
                (a, c) -> Kernels.mapString("base64Decode", a, (b, from, end, out) -> {
                    if (!Base64Text.decode(b, from, end, out)) {
                        throw new UserException(ErrorCode.INCORRECT_DATA,
                                "Failed to base64Decode input '" + ByteText.decode(b, from, end)
                                        + "'");
                    }
                }), Trait.MAY_THROW, Trait.ANY_CASE);
        r.add("tryBase64Decode", (a, c) -> Kernels.mapString("tryBase64Decode", a, (b, from, end, out) -> {
            // Text that is no base64 becomes the empty string.
            Base64Text.decode(b, from, end, out);
        }));
    }

    private static Resolved digits(String name, List<Argument> a, int bitsPerDigit, FunctionContext c) {
        Signatures.count(name, a, 1);
        DataType type = a.getFirst().type();
        if (type instanceof StateType) {
            return ArgumentCasts.withFirstAs(StringType.STRING, a, c, (s, _) -> digits(name, s, bitsPerDigit, c));
        }
        if (type instanceof WideIntegerType) {
            return new Resolved(StringType.STRING, (columns, n) -> {
                StringInput in = StringInput.of(columns[0]);
                return Kernels.strings(n, (row, out) -> {
                    for (int i = in.end(row) - 1; i >= in.start(row); i--) {
                        if (out.length() > 0 || in.bytes()[i] != 0 || i == in.start(row)) {
                            put(in.bytes()[i], bitsPerDigit, out);
                        }
                    }
                });
            });
        }
        if (StringType.isStringLike(type) && bitsPerDigit == 4) {
            return new Resolved(StringType.STRING, (columns, n) -> hex(StringInput.of(Columns.full(columns[0])), n));
        }
        if (StringType.isStringLike(type) || TypeTraits.widthBytes(type) > 8) {
            boolean uuid = type == UuidType.UUID;
            return new Resolved(StringType.STRING, (columns, n) -> {
                StringInput in = StringInput.of(columns[0]);
                return Kernels.joinedStrings(n, (row, out) -> {
                    for (int i = 0; i < in.length(row); i++) {
                        int place = uuid ? i < 8 ? 7 - i : 23 - i : i;
                        put(in.bytes()[in.start(row) + place], bitsPerDigit, out);
                    }
                });
            });
        }
        if (NumberRules.isFloating(type)) {
            return new Resolved(StringType.STRING, (columns, n) -> {
                Column full = Columns.full(columns[0]);
                return Kernels.joinedStrings(n, (row, out) -> {
                    long bits = full instanceof FloatColumn f ? Float.floatToRawIntBits(f.valueAt(row))
                            : Double.doubleToRawLongBits(((DoubleColumn) full).valueAt(row));
                    for (int i = 0; i < TypeTraits.widthBytes(type); i++) {
                        put((byte) (bits >>> 8 * i), bitsPerDigit, out);
                    }
                });
            });
        }
        if (!TypeTraits.isLongBacked(type)) {
            throw Signatures.illegal(name, a, 0);
        }
        int width = TypeTraits.widthBytes(type);
        return new Resolved(StringType.STRING, (columns, n) -> {
            LongInput in = LongInput.of(columns[0], false);
            return Kernels.joinedStrings(n, (row, out) -> {
                if (type instanceof DecimalType) {
                    for (int i = 0; i < width; i++) { // as it is kept in memory
                        put((byte) (in.at(row) >>> 8 * i), bitsPerDigit, out);
                    }
                    return;
                }
                boolean started = false;
                for (int i = width - 1; i >= 0; i--) {
                    byte b = (byte) (in.at(row) >>> 8 * i);
                    started |= b != 0 || i == 0 || !(type instanceof NumberType || type == IpType.IPV4);
                    if (started) {
                        put(b, bitsPerDigit, out);
                    }
                }
            });
        });
    }

    /** Each byte has two digits, so all rows are written as one text. */
    private static Column hex(StringInput texts, int rowCount) {
        int from = texts.start(0);
        byte[] bytes = texts.bytes();
        byte[] digits = new byte[Allowance.arrayLength(2L * (texts.start(rowCount) - from), 1)];
        for (int i = 0; i < digits.length / 2; i++) {
            CHARS.set(digits, 2 * i, HEX_PAIRS[bytes[from + i] & 0xFF]);
        }
        int[] offsets = new int[rowCount + 1];
        for (int row = 0; row < rowCount; row++) {
            offsets[row + 1] = 2 * (texts.end(row) - from);
        }
        return new StringColumn(digits, offsets, 0, rowCount);
    }

    private static void put(byte b, int bitsPerDigit, ByteSink out) {
        if (bitsPerDigit == 4) {
            out.putWord(HEX_PAIRS[b & 0xFF], 2);
            return;
        }
        for (int shift = Byte.SIZE - 1; shift >= 0; shift--) {
            out.put('0' + (b >> shift & 1));
        }
    }

    private static void unhex(byte[] b, int from, int end, ByteSink out) {
        int at = from;
        if ((end - from) % 2 != 0) {
            out.put(Math.max(0, Character.digit(b[at++], 16)));
        }
        for (long bits; end - at >= Long.BYTES
                && (bits = Digits.hexValue(ShortBytes.wordAt(b, at, end))) >= 0; at += Long.BYTES) {
            out.putWord(Integer.reverseBytes((int) bits), Integer.BYTES);
        }
        for (; at < end; at += 2) {
            out.put(Math.max(0, Character.digit(b[at], 16)) << 4 | Math.max(0, Character.digit(b[at + 1], 16)));
        }
    }
}
