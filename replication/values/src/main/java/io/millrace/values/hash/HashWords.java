package io.millrace.values.hash;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Reads the little-endian words that hash functions work on. */
final class HashWords {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private HashWords() {}

    static long word(byte[] b, int at) {
        return (long) LONGS.get(b, at);
    }

    /** Four bytes, unsigned. */
    static long half(byte[] b, int at) {
        return (int) INTS.get(b, at) & 0xFFFFFFFFL;
    }
}
