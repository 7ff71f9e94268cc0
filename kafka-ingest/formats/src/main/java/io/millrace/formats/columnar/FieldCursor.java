package io.millrace.formats.columnar;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Reads the values of one field. Each value is read once, in order, so a format may ignore positions. Owned by one thread. */
public abstract class FieldCursor {
    public static final int END = -1;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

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
        bits = switch (length) {
            case Long.BYTES -> (long) LONG.get(bytes, from);
            case Integer.BYTES -> (int) INT.get(bytes, from) & (isSigned ? -1L : 0xFFFF_FFFFL);
            default -> {
                long value = isSigned ? bytes[from + length - 1] >> 7 : 0;
                for (int i = length - 1; i >= 0; i--) {
                    value = value << 8 | bytes[from + i] & 0xFF;
                }
                yield value;
            }
        };
    }
}
