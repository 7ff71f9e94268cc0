package io.millrace.formats.columnar;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Bounds-checked access to input. All buffers are little-endian views of arrays. */
public final class ColumnarBytes {
    /** Of nested fields and of metadata. */
    public static final int MAX_DEPTH = 100;

    private ColumnarBytes() {}

    public static ByteBuffer wrap(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    public static ByteBuffer slice(ByteBuffer in, long from, long length) {
        checkRange(in.limit(), from, length);
        return in.slice((int) from, (int) length).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Moves past the next bytes and returns a view of them. */
    public static ByteBuffer take(ByteBuffer in, long length) {
        return slice(in, skip(in, length), length);
    }

    /** Returns the position before the move. */
    public static int skip(ByteBuffer in, long length) {
        int from = in.position();
        checkRange(in.limit(), from, length);
        in.position(from + (int) length);
        return from;
    }

    static void checkRange(long sizeBytes, long from, long length) {
        if (from < 0 || length < 0 || length > sizeBytes - from) {
            throw damaged(length + " bytes at offset " + from + " do not fit in a section of " + sizeBytes + " bytes");
        }
    }

    public static int upTo(int max, long value, String what) {
        if (value < 0 || value > max) {
            throw damaged(what + " is " + value + ", but must be 0 to " + max);
        }
        return (int) value;
    }

    public static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw damaged(otherwise);
        }
    }

    public static UserException damaged(String why) {
        return new UserException(ErrorCode.INCORRECT_DATA, "Invalid data: " + why);
    }

    public static UserException unsupported(String what) {
        return new UserException(ErrorCode.NOT_IMPLEMENTED, what + " is not supported");
    }
}
