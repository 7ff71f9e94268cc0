package io.millrace.sql.aggregate.state;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ValueReader;

/** A position in the bytes of a state. Every method throws {@link ParseFailure} where the bytes end or are wrong. Owned by one thread. */
public final class StateInput {
    private final boolean isOldVersion;
    private byte[] bytes = new byte[0];
    private int position;
    private int end;

    public StateInput() {
        this(false);
    }

    public StateInput(boolean isOldVersion) {
        this.isOldVersion = isOldVersion;
    }

    /** Whether the bytes are in version 0 of a layout that has a version 1. */
    public boolean isOldVersion() {
        return isOldVersion;
    }

    /** Starts again on other bytes. */
    public StateInput over(byte[] source, int from, int endExclusive) {
        bytes = source;
        position = from;
        end = endExclusive;
        return this;
    }

    public StateInput over(byte[] source) {
        return over(source, 0, source.length);
    }

    public byte[] bytes() {
        return bytes;
    }

    public int position() {
        return position;
    }

    public int remaining() {
        return end - position;
    }

    /** Passes bytes and returns where they start. */
    public int skip(int length) {
        position += count(length, 1);
        return position - length;
    }

    public long signed(int widthBytes) {
        long value = ValueReader.littleEndian(bytes, position, end, widthBytes);
        position += widthBytes;
        return value;
    }

    public long unsigned(int widthBytes) {
        return signed(widthBytes) & (-1L >>> (Long.SIZE - Byte.SIZE * widthBytes));
    }

    public long integer(int widthBytes, boolean isSigned) {
        return isSigned ? signed(widthBytes) : unsigned(widthBytes);
    }

    public double floating(int widthBytes) {
        return widthBytes == Float.BYTES ? Float.intBitsToFloat((int) signed(widthBytes))
                : Double.longBitsToDouble(signed(widthBytes));
    }

    public boolean flag() {
        long value = unsigned(1);
        require(value <= 1, "a flag is neither 0 nor 1");
        return value == 1;
    }

    public long varint() {
        long value = 0;
        for (int shift = 0;; shift += 7) {
            require(shift < Long.SIZE, "a number does not end");
            long next = signed(1);
            value |= (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    /** A varint that counts things of at least {@code bytesEach} bytes, which must all be there. */
    public int varintCount(int bytesEach) {
        return count(varint(), bytesEach);
    }

    /** Checks that so many things of at least {@code bytesEach} bytes are there. */
    public int count(long count, int bytesEach) {
        if (count < 0 || count > Integer.MAX_VALUE || count * bytesEach > Integer.MAX_VALUE) {
            throw new ParseFailure(ErrorCode.TOO_LARGE_ARRAY_SIZE,
                    "a size is too large: " + Long.toUnsignedString(count), position);
        }
        if (count * bytesEach > remaining()) {
            throw ValueReader.allData(position, end, (int) count * bytesEach);
        }
        return (int) count;
    }

    public void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA, otherwise, position);
        }
    }
}
