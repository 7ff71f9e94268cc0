package io.millrace.storage.part;

import static io.millrace.storage.part.IntCodec.require;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.values.column.ArrayBytes;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/**
 * Reads what {@link IntCodec} wrote. Plain and packed values go straight into the result. Each loop is a small method over plain arrays,
 * which is quick also before the JIT has done its best. Owned by one thread.
 */
final class IntDecoder {
    /** Runs of this average length are filled one by one. */
    private static final int LONG_RUN_ROWS = 16;

    /** Sets {@code [from, end)} of the result. */
    @FunctionalInterface
    private interface Fill {
        void set(int from, int end, long value);
    }

    private final BitUnpacker unpacker = new BitUnpacker();
    private int[] ints = new int[0];
    private long[] longs = new long[0];

    byte[] bytes(ByteReader in, int count) {
        byte[] out = new byte[count];
        int encoding = in.u8();
        if (!copied(encoding, in, count, 1, MemorySegment.ofArray(out))
                && !filled(encoding, in, count, 1, (from, end, value) -> Arrays.fill(out, from, end, (byte) value))) {
            narrow(summed(encoding, in, count, 1, spareInts(count)), out);
        }
        return out;
    }

    short[] shorts(ByteReader in, int count) {
        short[] out = new short[count];
        int encoding = in.u8();
        if (!copied(encoding, in, count, 2, MemorySegment.ofArray(out))
                && !filled(encoding, in, count, 2, (from, end, value) -> Arrays.fill(out, from, end, (short) value))) {
            narrow(summed(encoding, in, count, 2, spareInts(count)), out);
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
        if (!copied(encoding, in, count, 4, MemorySegment.ofArray(out))
                && !filled(encoding, in, count, 4, (from, end, value) -> Arrays.fill(out, from, end, (int) value))) {
            summed(encoding, in, count, 4, out);
        }
    }

    long[] longs(ByteReader in, int count) {
        long[] out = new long[count];
        int encoding = in.u8();
        if (!copied(encoding, in, count, 8, MemorySegment.ofArray(out))
                && !filled(encoding, in, count, 8, (from, end, value) -> Arrays.fill(out, from, end, value))) {
            summed(encoding, in, count, 8, out);
        }
        return out;
    }

    float[] floats(ByteReader in, int count) {
        float[] out = new float[count];
        floats(in, count, 4, MemorySegment.ofArray(out));
        return out;
    }

    double[] doubles(ByteReader in, int count) {
        double[] out = new double[count];
        floats(in, count, 8, MemorySegment.ofArray(out));
        return out;
    }

    private void floats(ByteReader in, int count, int width, MemorySegment out) {
        int encoding = in.peekU8();
        if (encoding == IntCodec.PLAIN || encoding == IntCodec.PACKED) {
            copied(in.u8(), in, count, width, out);
        } else {
            MemorySegment bits = width == 4 ? MemorySegment.ofArray(ints(in, count))
                    : MemorySegment.ofArray(longs(in, count));
            ArrayBytes.copy(bits, 0, out, 0, bits.byteSize());
        }
    }

    /** Reads plain and packed values. Returns false, and reads nothing, for any other encoding. */
    private boolean copied(int encoding, ByteReader in, int count, int width, MemorySegment out) {
        if (encoding == IntCodec.PLAIN) {
            long sizeBytes = (long) count * width;
            ArrayBytes.copy(MemorySegment.ofArray(in.bytes()), in.skip(sizeBytes), out, 0, sizeBytes);
        } else if (encoding == IntCodec.PACKED) {
            unpack(in, count, width, out);
        }
        return encoding == IntCodec.PLAIN || encoding == IntCodec.PACKED;
    }

    private void unpack(ByteReader in, int count, int width, MemorySegment out) {
        long base = in.i64();
        int bits = IntCodec.bits(in);
        require(bits <= Byte.SIZE * width, "more bits than a value has");
        unpacker.unpack(in.bytes(), in.skip(((long) count * bits + 7) >>> 3), count, bits, base, width, out);
    }

    /** The same for a constant, and for long runs. */
    private boolean filled(int encoding, ByteReader in, int count, int width, Fill fill) {
        if (encoding == IntCodec.CONST) {
            fill.set(0, count, in.bits(width));
            return true;
        }
        if (encoding != IntCodec.RUNS || in.peekI32() > count / LONG_RUN_ROWS) {
            return false;
        }
        long[] values = runValues(in, count);
        int[] lengths = runLengths(in, values.length, count);
        for (int run = 0, at = 0; run < values.length; at += lengths[run++]) {
            fill.set(at, at + lengths[run], values[run]);
        }
        return true;
    }

    /** The encodings in which a value depends on those before it. Only the lowest {@code width} bytes of each value are meant. */
    private int[] summed(int encoding, ByteReader in, int count, int width, int[] out) {
        switch (encoding) {
            case IntCodec.DELTA -> {
                require(count > 0, "deltas of no values");
                int first = (int) in.i64();
                unpack(in, count - 1, 4, MemorySegment.ofArray(out));
                addUp(first, out, count);
            }
            case IntCodec.RUNS -> {
                int[] values = new int[runCount(in, count)];
                unpack(in, values.length, 4, MemorySegment.ofArray(values));
                spread(values, runLengths(in, values.length, count), out, count);
            }
            default -> narrow(summed(encoding, in, count, width), out, count);
        }
        return out;
    }

    /** For an encoding of deltas or planes. The array may be longer, and holds the values until the next call. */
    long[] summed(int encoding, ByteReader in, int count, int width) {
        if (longs.length < count) {
            longs = new long[count];
        }
        summed(encoding, in, count, width, longs);
        return longs;
    }

    /** @param out all zeros, if the values are runs */
    private void summed(int encoding, ByteReader in, int count, int width, long[] out) {
        switch (encoding) {
            case IntCodec.DELTA -> {
                require(count > 0, "deltas of no values");
                long first = in.i64();
                unpack(in, count - 1, 8, MemorySegment.ofArray(out));
                addUp(first, out);
            }
            case IntCodec.RUNS -> {
                long[] values = runValues(in, count);
                spread(values, runLengths(in, values.length, count), out);
            }
            case IntCodec.PLANES -> BytePlanes.decode(in, count, width, out);
            default -> throw new CorruptionException("unknown encoding of numbers " + encoding
                    + "; the data is damaged or was written by a newer version");
        }
    }

    private int[] spareInts(int count) {
        if (ints.length < count) {
            ints = new int[count];
        }
        return ints;
    }

    /** Reads up to the packed values of the runs. */
    static int runCount(ByteReader in, int count) {
        int runCount = in.count();
        require(runCount > 0 && runCount <= count, "no runs, or more than values");
        require(in.u8() == IntCodec.PACKED, "the values of runs are not packed");
        return runCount;
    }

    private long[] runValues(ByteReader in, int count) {
        int runCount = runCount(in, count);
        long[] values = new long[runCount];
        unpack(in, runCount, 8, MemorySegment.ofArray(values));
        return values;
    }

    int[] runLengths(ByteReader in, int runCount, int count) {
        int[] lengths = ints(in, runCount);
        long total = 0;
        int least = 1;
        for (int length : lengths) {
            least = Math.min(least, length);
            total += length;
        }
        require(least > 0, "an empty run");
        require(total == count, "runs do not fit");
        return lengths;
    }

    /** As differences, because filling each short run would cost a branch misprediction at its end. */
    private static void spread(int[] values, int[] lengths, int[] out, int count) {
        Arrays.fill(out, 0, count, 0);
        for (int run = 1, at = -1; run < values.length; run++) {
            at += lengths[run - 1];
            out[at] = values[run] - values[run - 1];
        }
        addUp(values[0], out, count);
    }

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

    private static void narrow(long[] from, int[] out, int count) {
        for (int i = 0; i < count; i++) {
            out[i] = (int) from[i];
        }
    }
}
