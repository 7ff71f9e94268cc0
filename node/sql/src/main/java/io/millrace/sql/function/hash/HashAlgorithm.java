package io.millrace.sql.function.hash;

import io.millrace.values.hash.CityHash;
import io.millrace.values.hash.FarmHash;
import io.millrace.values.hash.IntHash;
import io.millrace.values.hash.MurmurHash;
import io.millrace.values.hash.SipHash;
import io.millrace.values.hash.XxHash;
import io.millrace.values.hash.Xxh3;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** How a hash function treats bytes, integers and pairs of hashes. Hashes of 32 bits stand in the low half. */
enum HashAlgorithm {
    CITY(true, true) {
        @Override
        long bytes(byte[] b, int from, int length) {
            return CityHash.hash(b, from, length);
        }

        @Override
        long combine(long first, long second) {
            return CityHash.combine(first, second);
        }
    },
    FARM(true, true) {
        @Override
        long bytes(byte[] b, int from, int length) {
            return FarmHash.hash(b, from, length);
        }

        @Override
        long combine(long first, long second) {
            return CityHash.combine(first, second);
        }
    },
    FARM_FINGERPRINT(true, true) {
        @Override
        long bytes(byte[] b, int from, int length) {
            return FarmHash.fingerprint(b, from, length);
        }

        @Override
        long combine(long first, long second) {
            return FarmHash.combineFingerprints(first, second);
        }
    },
    SIP(true, false) {
        @Override
        long bytes(byte[] b, int from, int length) {
            return SipHash.hash(b, from, length);
        }

        @Override
        long combine(long first, long second) {
            return SipHash.combine(first, second);
        }
    },
    MURMUR_2_32(false, false) {
        @Override
        long bytes(byte[] b, int from, int length) {
            return MurmurHash.second32(b, from, length, 0) & LOW;
        }
    },
    MURMUR_2_64(true, false) {
        @Override
        long bytes(byte[] b, int from, int length) {
            return MurmurHash.second64(b, from, length);
        }
    },
    MURMUR_3_32(false, false) {
        @Override
        long bytes(byte[] b, int from, int length) {
            return MurmurHash.third32(b, from, length) & LOW;
        }
    },
    MURMUR_3_64(true, false) {
        @Override
        long bytes(byte[] b, int from, int length) {
            long[] halves = MurmurHash.third128(b, from, length);
            return halves[0] ^ halves[1];
        }
    },
    /** Of Kafka's partitions: its producers take this modulo their number, once the sign is dropped. */
    KAFKA_MURMUR(false, false) {
        @Override
        long bytes(byte[] b, int from, int length) {
            return MurmurHash.second32(b, from, length, 0x9747b28c) & LOW;
        }
    },
    XXH3(true, false) {
        @Override
        long bytes(byte[] b, int from, int length) {
            return Xxh3.hash(b, from, length);
        }

        @Override
        long combine(long first, long second) {
            return CityHash.combine(first, second);
        }
    },
    XX_32(false, false) {
        @Override
        long bytes(byte[] b, int from, int length) {
            return XxHash.hash32(b, from, length) & LOW;
        }
    },
    XX_64(true, false) {
        @Override
        long bytes(byte[] b, int from, int length) {
            return XxHash.hash64(b, from, length);
        }

        @Override
        long combine(long first, long second) {
            return CityHash.combine(first, second);
        }
    };

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long LOW = 0xFFFFFFFFL;

    private final boolean wide;
    private final boolean ownIntegers;

    /**
     * @param wide 64 bits, not 32
     * @param ownIntegers integers are hashed by intHash64, not as their bytes
     */
    HashAlgorithm(boolean wide, boolean ownIntegers) {
        this.wide = wide;
        this.ownIntegers = ownIntegers;
    }

    boolean isWide() {
        return wide;
    }

    abstract long bytes(byte[] b, int from, int length);

    /** Two hashes into one; most functions do it so. */
    long combine(long first, long second) {
        return length(first) ^ second;
    }

    /** Of an array's length, which goes before its elements. */
    long length(long value) {
        return wide ? IntHash.hash64(value) : IntHash.hash32(value);
    }

    long integer(long value, int widthBytes) {
        if (ownIntegers) {
            return IntHash.hash64(value);
        }
        byte[] b = new byte[8];
        LONGS.set(b, 0, value);
        return bytes(b, 0, widthBytes);
    }
}
