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
    CITY(true),
    FARM(true),
    FARM_FINGERPRINT(true),
    SIP(true),
    MURMUR_2_32(false),
    MURMUR_2_64(true),
    MURMUR_3_32(false),
    MURMUR_3_64(true),
    /** Of Kafka's partitions: its producers take this modulo their number, once the sign is dropped. */
    KAFKA_MURMUR(false),
    XXH3(true),
    XX_32(false),
    XX_64(true);

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long LOW = 0xFFFFFFFFL;

    private final boolean wide;

    /** @param wide 64 bits, not 32 */
    HashAlgorithm(boolean wide) {
        this.wide = wide;
    }

    boolean isWide() {
        return wide;
    }

    long bytes(byte[] b, int from, int length) {
        return switch (this) {
            case CITY -> CityHash.hash(b, from, length);
            case FARM -> FarmHash.hash(b, from, length);
            case FARM_FINGERPRINT -> FarmHash.fingerprint(b, from, length);
            case SIP -> SipHash.hash(b, from, length);
            case MURMUR_2_32 -> MurmurHash.second32(b, from, length, 0) & LOW;
            case MURMUR_2_64 -> MurmurHash.second64(b, from, length);
            case MURMUR_3_32 -> MurmurHash.third32(b, from, length) & LOW;
            case MURMUR_3_64 -> {
                long[] halves = MurmurHash.third128(b, from, length);
                yield halves[0] ^ halves[1];
            }
            case KAFKA_MURMUR -> MurmurHash.second32(b, from, length, 0x9747b28c) & LOW;
            case XXH3 -> Xxh3.hash(b, from, length);
            case XX_32 -> XxHash.hash32(b, from, length) & LOW;
            case XX_64 -> XxHash.hash64(b, from, length);
        };
    }

    /** Two hashes into one. */
    long combine(long first, long second) {
        return switch (this) {
            case CITY, FARM, XXH3, XX_64 -> CityHash.combine(first, second);
            case FARM_FINGERPRINT -> FarmHash.combineFingerprints(first, second);
            case SIP -> SipHash.combine(first, second);
            case MURMUR_2_32, MURMUR_2_64, MURMUR_3_32, MURMUR_3_64, KAFKA_MURMUR, XX_32 -> length(first) ^ second;
        };
    }

    /** Of an array's length, which goes before its elements. */
    long length(long value) {
        return wide ? IntHash.hash64(value) : IntHash.hash32(value);
    }

    /** Most functions hash an integer as its bytes. */
    long integer(long value, int widthBytes) {
        if (this == CITY || this == FARM || this == FARM_FINGERPRINT) {
            return IntHash.hash64(value);
        }
        byte[] b = new byte[8];
        LONGS.set(b, 0, value);
        return bytes(b, 0, widthBytes);
    }
}
