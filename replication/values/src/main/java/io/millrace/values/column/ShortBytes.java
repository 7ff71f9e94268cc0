package io.millrace.values.column;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Copies strings that are mostly short. {@link System#arraycopy} branches by the length, which the processor seldom guesses. */
public final class ShortBytes {
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int MOST_BYTES = 32;

    private ShortBytes() {}

    /** It may overwrite the next 32 bytes of the target, so nothing that counts may follow there. The arrays differ. */
    public static void copy(byte[] source, int from, byte[] target, int at, int length) {
        if (length > MOST_BYTES || from > source.length - MOST_BYTES || at > target.length - MOST_BYTES) {
            System.arraycopy(source, from, target, at, length);
            return;
        }
        WORDS.set(target, at, (long) WORDS.get(source, from));
        WORDS.set(target, at + 8, (long) WORDS.get(source, from + 8));
        WORDS.set(target, at + 16, (long) WORDS.get(source, from + 16));
        WORDS.set(target, at + 24, (long) WORDS.get(source, from + 24));
    }
}
