package io.millrace.values.hash;

/** ClickHouse's intHash64 and intHash32. */
public final class IntHash {
    private static final long SALT_64 = 0x4CF2D2BAAE6DA887L;
    private static final long SALT_32 = 0x75D9543DE018BF45L;

    private IntHash() {}

    public static long hash64(long value) {
        return mix64(value ^ SALT_64);
    }

    /** The last step of MurmurHash3; 0 stays 0. */
    public static long mix64(long value) {
        long x = value;
        x ^= x >>> 33;
        x *= 0xff51afd7ed558ccdL;
        x ^= x >>> 33;
        x *= 0xc4ceb9fe1a85ec53L;
        return x ^ x >>> 33;
    }

    public static long hash32(long value) {
        return hash32(value, SALT_32);
    }

    public static long hash32(long value, long salt) {
        long salted = value ^ salt;
        long key = ~salted + (salted << 18);
        key ^= Long.rotateRight(key, 31);
        key *= 21;
        key ^= Long.rotateRight(key, 11);
        key += key << 6;
        key ^= Long.rotateRight(key, 22);
        return key & 0xFFFFFFFFL;
    }
}
