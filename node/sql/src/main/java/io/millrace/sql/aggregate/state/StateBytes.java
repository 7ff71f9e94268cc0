package io.millrace.sql.aggregate.state;

import io.millrace.values.text.ByteSink;

/** Byte sequences that many state layouts share. */
public final class StateBytes {
    private static final byte[] OWN_MARK = {-1, -1, -1, -1, 'M', 1, -1, -1};

    private StateBytes() {}

    /** All NaNs are written alike: their bits depend on the processor. */
    public static void putFloating(ByteSink out, double value, int widthBytes) {
        out.putLittleEndian(
                widthBytes == Float.BYTES ? Float.floatToIntBits((float) value) : Double.doubleToLongBits(value),
                widthBytes);
    }

    /** Starts a layout that is not ClickHouse's. */
    public static void putOwnMark(ByteSink out) {
        out.put(OWN_MARK);
    }

    public static void readOwnMark(StateInput in) {
        for (byte expected : OWN_MARK) {
            in.require(in.signed(1) == expected,
                    "it was not written by Millrace; ClickHouse's states of this function have another layout");
        }
    }

    /** The sum of two counts that are not negative. It stops at the greatest long, so a merged state is always valid. */
    public static long addCounts(long a, long b) {
        return a + b < 0 ? Long.MAX_VALUE : a + b;
    }
}
