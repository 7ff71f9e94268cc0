package io.millrace.database.table.index;

import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.hash.IntHash;
import java.util.List;
import java.util.stream.IntStream;

/** A Bloom filter over 64-bit hashes. Owned by one thread. */
final class BloomBits {

    static final int MAX_HASHES = 255;
    static final int MAX_BYTES = 16 << 20;
    /** The increment of SplitMix64, which gives each hash a sequence of independent positions. */
    private static final long STEP = 0x9E3779B97F4A7C15L;

    private final int hashCount;
    private final byte[] bits;

    private BloomBits(int hashCount, byte[] bits) {
        this.hashCount = hashCount;
        this.bits = bits;
    }

    static BloomBits empty(int hashCount, int sizeBytes) {
        return new BloomBits(hashCount, new byte[Allowance.arrayLength(sizeBytes, 1)]);
    }

    static List<BloomBits> read(int count, ByteReader in) {
        return IntStream.range(0, count).mapToObj(_ -> new BloomBits(in.u8(), in.sized())).toList();
    }

    void write(ByteWriter out) {
        out.u8(hashCount);
        out.sized(bits);
    }

    void add(long hash) {
        for (int i = 1; i <= hashCount; i++) {
            int bit = position(hash, i);
            bits[bit >>> 3] |= (byte) (1 << (bit & 7));
        }
    }

    boolean mayContain(long hash) {
        for (int i = 1; i <= hashCount; i++) {
            int bit = position(hash, i);
            if ((bits[bit >>> 3] & (1 << (bit & 7))) == 0) {
                return false;
            }
        }
        return true;
    }

    private int position(long hash, int i) {
        return (int) Math.unsignedMultiplyHigh(IntHash.mix64(hash + i * STEP), 8L * bits.length);
    }
}
