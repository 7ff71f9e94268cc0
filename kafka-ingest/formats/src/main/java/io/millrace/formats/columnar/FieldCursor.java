package io.millrace.formats.columnar;

import java.nio.ByteBuffer;

/** Reads the values of one field. Each value is read once, in order, so a format may ignore positions. Owned by one thread. */
public abstract class FieldCursor {
    public static final int END = -1;

    // The current value; see ColumnarKind.
    public long bits;
    public byte[] bytes = {};
    public int from;
    public int length;
    /** After the point. It starts as {@link ColumnarField#scale}, and a format may change it for each value. */
    public int digits;

    /** Moves to a value. Returns false for NULL, whose children must not be read. */
    public abstract boolean read(int position);

    /** The position of an element of the current list, or {@link #END}. */
    public int element(int index) {
        return END;
    }

    /** Makes the next {@code count} bytes the current value. */
    public final void take(ByteBuffer in, int count) {
        from = in.arrayOffset() + ColumnarBytes.skip(in, count);
        bytes = in.array();
        length = count;
    }

    /** Sets {@link #bits} from the current bytes, which are little-endian. */
    public final void decodeBits(boolean isSigned) {
        long value = isSigned ? bytes[from + length - 1] >> 7 : 0;
        for (int i = length - 1; i >= 0; i--) {
            value = value << 8 | bytes[from + i] & 0xFF;
        }
        bits = value;
    }
}
