package io.millrace.storage.part;

import static io.millrace.storage.part.IntCodec.require;

import io.millrace.coordination.failure.CorruptionException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Reads what {@link IntCodec} wrote. Values of up to 4 bytes never become longs. Each loop is a small method over plain arrays, which is
 * quick also before the JIT has done its best. Owned by one thread.
 */
final class IntDecoder {
    private long[] words = new long[0];
    private int[] ints = new int[0];

    byte[] bytes(ByteReader in, int count) {
        byte[] out = new byte[count];
        int encoding = in.u8();
        switch (encoding) {
            case IntCodec.PLAIN -> plain(in, count, 1).get(out);
            case IntCodec.CONST -> Arrays.fill(out, (byte) in.bits(1));
            default -> narrow(scratch(encoding, in, count, 1), out);
        }
        return out;
    }

    short[] shorts(ByteReader in, int count) {
        short[] out = new short[count];
        int encoding = in.u8();
        switch (encoding) {
            case IntCodec.PLAIN -> plain(in, count, 2).asShortBuffer().get(out);
            case IntCodec.CONST -> Arrays.fill(out, (short) in.bits(2));
            default -> narrow(scratch(encoding, in, count, 2), out);
        }
        return out;
    }

    int[] ints(ByteReader in, int count) {
        int[] out = new int[count];
        ints(in, count, out);
        return out;
    }

    /** Into {@code out[0, count)}. */
    void ints(ByteReader in, int count, int[] out) {
        int encoding = in.u8();
        if (encoding == IntCodec.PLAIN) {
            plain(in, count, 4).asIntBuffer().get(out, 0, count);
        } else {
            encoded(encoding, in, count, 4, out);
        }
    }

    long[] longs(ByteReader in, int count) {
        long[] out = new long[count];
        int encoding = in.u8();
        switch (encoding) {
            case IntCodec.PLAIN -> plain(in, count, 8).asLongBuffer().get(out);
            case IntCodec.CONST -> Arrays.fill(out, in.i64());
            case IntCodec.PACKED -> {
                long base = in.i64();
                int bits = load(in, count);
                BitPacking.unpack(words, count, bits, base, out);
            }
            case IntCodec.DELTA -> {
                require(count > 0, "deltas of no values");
                long first = in.i64();
                long base = in.i64();
                int bits = load(in, count - 1);
                BitPacking.unpack(words, count - 1, bits, base, out);
                addUp(first, out);
            }
            case IntCodec.RUNS -> {
                long[] values = longs(in, runCount(in, count));
                spread(values, runLengths(in, values.length, count), out);
            }
            case IntCodec.PLANES -> BytePlanes.decode(in, count, 8, out);
            default -> throw unknown(encoding);
        }
        return out;
    }

    private static ByteBuffer plain(ByteReader in, int count, int width) {
        return ByteBuffer.wrap(in.bytes(), in.skip((long) count * width), count * width).order(ByteOrder.LITTLE_ENDIAN);
    }

    private int[] scratch(int encoding, ByteReader in, int count, int width) {
        if (ints.length < count) {
            ints = new int[count];
        }
        encoded(encoding, in, count, width, ints);
        return ints;
    }

    /** Only the lowest {@code width} bytes of each value are meant. */
    private void encoded(int encoding, ByteReader in, int count, int width, int[] out) {
        switch (encoding) {
            case IntCodec.PLAIN -> {
                load(in, count, 8 * width);
                BitPacking.unpack(words, count, 8 * width, 0, out);
            }
            case IntCodec.CONST -> Arrays.fill(out, 0, count, (int) in.bits(width));
            case IntCodec.PACKED -> {
                int base = (int) in.i64();
                int bits = load(in, count);
                BitPacking.unpack(words, count, bits, base, out);
            }
            case IntCodec.DELTA -> {
                require(count > 0, "deltas of no values");
                int first = (int) in.i64();
                int base = (int) in.i64();
                int bits = load(in, count - 1);
                BitPacking.unpack(words, count - 1, bits, base, out);
                addUp(first, out, count);
            }
            case IntCodec.RUNS -> {
                int[] values = new int[runCount(in, count)];
                encoded(in.u8(), in, values.length, width, values);
                spread(values, runLengths(in, values.length, count), out, count);
            }
            case IntCodec.PLANES -> {
                long[] wide = new long[count];
                BytePlanes.decode(in, count, width, wide);
                narrow(wide, out);
            }
            default -> throw unknown(encoding);
        }
    }

    /** Copies packed values into {@link #words}, and returns the bits of each. */
    private int load(ByteReader in, int count) {
        int bits = IntCodec.bits(in);
        load(in, count, bits);
        return bits;
    }

    private void load(ByteReader in, int count, int bits) {
        int from = in.skip(((long) count * bits + 7) >>> 3);
        words = BitPacking.words(in.bytes(), from, BitPacking.sizeBytes(count, bits), words);
    }

    private static int runCount(ByteReader in, int count) {
        int runCount = in.count();
        require(runCount > 0 && runCount <= count, "no runs, or more than values");
        return runCount;
    }

    private int[] runLengths(ByteReader in, int runCount, int count) {
        int[] lengths = ints(in, runCount);
        long total = 0;
        for (int length : lengths) {
            require(length > 0, "an empty run");
            total += length;
        }
        require(total == count, "runs do not fit");
        return lengths;
    }

    /** As differences, because filling each run would cost a branch misprediction at its end, and many runs are short. */
    private static void spread(int[] values, int[] lengths, int[] out, int count) {
        Arrays.fill(out, 0, count, 0);
        for (int run = 1, at = -1; run < values.length; run++) {
            at += lengths[run - 1];
            out[at] = values[run] - values[run - 1];
        }
        addUp(values[0], out, count);
    }

    /** @param out all zeros */
    private static void spread(long[] values, int[] lengths, long[] out) {
        for (int run = 1, at = -1; run < values.length; run++) {
            at += lengths[run - 1];
            out[at] = values[run] - values[run - 1];
        }
        addUp(values[0], out);
    }

    /** Puts in the place of each difference the first value plus the differences before it. */
    private static void addUp(int first, int[] values, int count) {
        int sum = first;
        for (int i = 0; i < count; i++) {
            int difference = values[i];
            values[i] = sum;
            sum += difference;
        }
    }

    private static void addUp(long first, long[] values) {
        long sum = first;
        for (int i = 0; i < values.length; i++) {
            long difference = values[i];
            values[i] = sum;
            sum += difference;
        }
    }

    private static void narrow(int[] from, byte[] out) {
        for (int i = 0; i < out.length; i++) {
            out[i] = (byte) from[i];
        }
    }

    private static void narrow(int[] from, short[] out) {
        for (int i = 0; i < out.length; i++) {
            out[i] = (short) from[i];
        }
    }

    private static void narrow(long[] from, int[] out) {
        for (int i = 0; i < from.length; i++) {
            out[i] = (int) from[i];
        }
    }

    private static CorruptionException unknown(int encoding) {
        return new CorruptionException(
                "unknown encoding of numbers " + encoding + "; the data is damaged or was written by a newer version");
    }
}
