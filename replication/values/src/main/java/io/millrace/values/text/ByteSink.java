package io.millrace.values.text;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.ShortBytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** A growing byte array that encoders write to. A write may change the bytes after {@link #length()}. Owned by one thread. */
public final class ByteSink {
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private byte[] bytes;
    private int length;

    public ByteSink(int expectedBytes) {
        this.bytes = new byte[Math.max(64, expectedBytes)];
    }

    /** Bytes so far, at the start of {@link #array()}. */
    public int length() {
        return length;
    }

    /** The backing array; valid until the next write. */
    public byte[] array() {
        return bytes;
    }

    /** Forgets everything written, and keeps the space. */
    public void clear() {
        length = 0;
    }

    /** Forgets everything from {@code newLength} on. */
    public void truncate(int newLength) {
        length = Math.min(length, newLength);
    }

    public byte[] copyBytes() {
        return Arrays.copyOf(bytes, length);
    }

    /** What was written, as {@link ByteText}. */
    public String copyString() {
        return ByteText.decode(bytes, 0, length);
    }

    /** Room for {@code more} bytes at {@link #length()} of the returned array; follow with {@link #advance}. */
    public byte[] reserve(int more) {
        if (bytes.length - length < more) {
            bytes = Arrays.copyOf(bytes, Allowance.grownLength(bytes.length, (long) length + more, 1));
        }
        return bytes;
    }

    public void advance(int written) {
        length += written;
    }

    public void put(int value) {
        if (length == bytes.length) {
            reserve(1);
        }
        bytes[length++] = (byte) value;
    }

    public void put(byte[] source, int from, int count) {
        ShortBytes.copy(source, from, reserve(count), length, count);
        length += count;
    }

    /** The first {@code count} bytes of a {@linkplain Digits word}. */
    public void putWord(long word, int count) {
        LONG.set(reserve(Long.BYTES), length, word);
        length += count;
    }

    public void put(byte[] source) {
        put(source, 0, source.length);
    }

    /** As {@link ByteText}. */
    public void put(String text) {
        int count = text.length();
        reserve(count);
        for (int i = 0; i < count; i++) {
            char c = text.charAt(i);
            if (c >= 0x80) {
                put(ByteText.encode(text.substring(i)));
                return;
            }
            bytes[length++] = (byte) c;
        }
    }

    public void repeat(String text, int times) {
        for (int i = 0; i < times; i++) {
            put(text);
        }
    }

    /** Signed decimal. */
    public void putLong(long value) {
        if (value < 0) {
            put('-');
            putUnsigned(-value);
        } else {
            putUnsigned(value);
        }
    }

    /** Unsigned decimal of all 64 bits. */
    public void putUnsigned(long value) {
        if (value >= 0 && value < Digits.WORD_LIMIT) {
            long word = Digits.word((int) value);
            // The last digit stays, also if it is a zero.
            int zeros = Long.numberOfTrailingZeros(word ^ Digits.ZEROS | 1L << 56) >>> 3;
            putWord(word >>> 8 * zeros, Long.BYTES - zeros);
            return;
        }
        long high = (value >>> 1) / (Digits.WORD_LIMIT / 2);
        putUnsigned(high);
        putWord(Digits.word((int) (value - high * Digits.WORD_LIMIT)), Long.BYTES);
    }

    /** {@code unscaled} with a point before its last {@code scale} digits, of which there may be up to 18. */
    public void putDecimal(long unscaled, int scale, boolean keepsTrailingZeros) {
        if (unscaled < 0) {
            put('-');
        }
        long unit = Integers.powerOfTen(scale);
        putUnsigned(Math.abs(unscaled / unit));
        long fraction = Math.abs(unscaled % unit);
        if (keepsTrailingZeros ? scale > 0 : fraction != 0) {
            put('.');
            putPadded(fraction, scale);
            while (!keepsTrailingZeros && bytes[length - 1] == '0') {
                length--;
            }
        }
    }

    /** Decimal with leading zeros up to {@code width} digits; {@code value} is not negative. */
    public void putPadded(long value, int width) {
        if (width == 2 && value >= 0 && value < 100) {
            int tens = (int) value / 10;
            putWord(Digits.ZEROS + tens + (value - 10L * tens << 8), 2);
            return;
        }
        if (width <= Long.BYTES && value >= 0 && value < Digits.WORD_LIMIT) {
            putWord(Digits.word((int) value) >>> 8 * (Long.BYTES - width), width);
            return;
        }
        reserve(width);
        long rest = value;
        for (int at = length + width - 1; at >= length; at--) {
            bytes[at] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        length += width;
    }

    /** Unsigned LEB128. */
    public void putVarint(long value) {
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            put((int) (rest & 0x7F | 0x80));
            rest >>>= 7;
        }
        put((int) rest);
    }

    /** The bytes after their length, which is a varint. */
    public void putSized(byte[] source, int from, int endExclusive) {
        putVarint(endExclusive - from);
        put(source, from, endExclusive - from);
    }

    /** As {@link #putSized}, for bytes whose length is not known yet. Write them, then pass the result to {@link #endSized}. */
    public int beginSized() {
        put(0);
        return length;
    }

    public void endSized(int start) {
        int size = length - start;
        if (size < 0x80) {
            bytes[start - 1] = (byte) size;
            return;
        }
        int extra = (31 - Integer.numberOfLeadingZeros(size)) / 7;
        reserve(extra);
        System.arraycopy(bytes, start, bytes, start + extra, size);
        length = start - 1;
        putVarint(size);
        length += size;
    }

    /** The low {@code width} bytes, little-endian. */
    public void putLittleEndian(long value, int width) {
        reserve(width);
        if (width == Long.BYTES) {
            LONG.set(bytes, length, value);
        } else if (width == Integer.BYTES) {
            INT.set(bytes, length, (int) value);
        } else {
            for (int i = 0; i < width; i++) {
                bytes[length + i] = (byte) (value >>> 8 * i);
            }
        }
        length += width;
    }
}
