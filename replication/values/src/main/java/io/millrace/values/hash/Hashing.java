package io.millrace.values.hash;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** What hash functions share: the little-endian words that they work on, and the digests of the JDK. */
public final class Hashing {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private Hashing() {}

    static long word(byte[] b, int at) {
        return (long) LONGS.get(b, at);
    }

    /** Four bytes, unsigned. */
    static long half(byte[] b, int at) {
        return (int) INTS.get(b, at) & 0xFFFFFFFFL;
    }

    /** @param name of an algorithm that every Java has, such as SHA-256 */
    public static MessageDigest algorithm(String name) {
        try {
            return MessageDigest.getInstance(name);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has " + name, e);
        }
    }
}
