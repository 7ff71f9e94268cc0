package io.millrace.storage.part;

import io.millrace.coordination.failure.CorruptionException;

/**
 * Whole numbers of 1, 2, 4 or 8 bytes, given as sign-extended longs, in the smallest of a few encodings. All are exact for
 * every bit pattern, so floats go through it as their bits. The layout is in the package's documentation. Owned by one thread.
 */
final class IntCodec {
    static final int PLAIN = 0;
    static final int CONST = 1;
    static final int PACKED = 2;
    static final int DELTA = 3;
    static final int RUNS = 4;
    static final int PLANES = 5;

    /** Values of the runs, and their lengths. */
    private final long[][] runs = {new long[0], new long[0]};
    private long[] deltas = new long[0];
    private long min;
    private long max;
    private long minDelta;
    private long maxDelta;
    private int runCount;
    private ColumnCodec codec = ColumnCodec.DEFAULT;

    /** Its transform is tried on all that follows. */
    void use(ColumnCodec next) {
        codec = next;
    }

    /** Writes {@code values[0, count)}. */
    void encode(long[] values, int count, int width, ByteWriter out) {
        int start = out.length();
        encodeSmallest(values, count, width, out);
        if (codec.transform() != ColumnCodec.Transform.NONE) {
            BytePlanes.replaceIfSmaller(codec, values, count, width, out, start);
        }
    }

    private void encodeSmallest(long[] values, int count, int width, ByteWriter out) {
        if (count == 0) {
            out.u8(PLAIN);
            return;
        }
        measure(values, count);
        if (runCount == 1) {
            constant(min, width, out);
            return;
        }
        int bits = BitPacking.bitsFor(max - min);
        int deltaBits = BitPacking.bitsFor(maxDelta - minDelta);
        long plainBytes = (long) count * width;
        long packedBytes = 9L + BitPacking.sizeBytes(count, bits);
        long deltaBytes = 17L + BitPacking.sizeBytes(count - 1, deltaBits);
        // A run costs its value and a length that seldom needs more than 13 bits.
        long runBytes = 24 + ((long) runCount * (Math.min(bits, 8 * width) + 13) + 7 >>> 3);
        long best = Math.min(Math.min(packedBytes, deltaBytes), runBytes);
        if (best + (plainBytes >>> 4) >= plainBytes) {
            // Byte-aligned values compress better in the file's blocks than packed ones.
            out.u8(PLAIN);
            out.bits(values, count, width);
        } else if (runBytes == best && runCount * 2L <= count) {
            runs(values, count, out);
        } else if (packedBytes <= deltaBytes) {
            out.u8(PACKED);
            packed(values, count, min, bits, out);
        } else {
            out.u8(DELTA);
            out.i64(values[0]);
            packed(deltas, count - 1, minDelta, deltaBits, out);
        }
    }

    /** What {@link #encode} writes of values that are all the same. */
    static void constant(long value, int width, ByteWriter out) {
        out.u8(CONST);
        out.bits(value, width);
    }

    // Separate loops, so that the JIT vectorizes them: it does not for a difference and its minimum in one loop.

    /** Range of the values, range of their differences, and runs of equal ones. */
    private void measure(long[] values, int count) {
        measureValues(values, count);
        long[] differences = deltas(values, count);
        if (count > 1) {
            measureDeltas(differences, count - 1);
        } else {
            runCount = 1;
        }
    }

    private void measureValues(long[] values, int count) {
        long least = values[0];
        long greatest = least;
        for (int i = 1; i < count; i++) {
            long value = values[i];
            least = Math.min(least, value);
            greatest = Math.max(greatest, value);
        }
        min = least;
        max = greatest;
    }

    private void measureDeltas(long[] differences, int count) {
        long least = differences[0];
        long greatest = least;
        long changes = 0;
        for (int i = 0; i < count; i++) {
            long delta = differences[i];
            least = Math.min(least, delta);
            greatest = Math.max(greatest, delta);
            changes += (delta | -delta) >>> 63; // 1 unless it is 0
        }
        minDelta = least;
        maxDelta = greatest;
        runCount = (int) changes + 1;
    }

    private static void packed(long[] values, int count, long base, int bits, ByteWriter out) {
        out.i64(base);
        out.u8(bits);
        BitPacking.pack(values, 0, count, base, bits, out);
    }

    private long[] deltas(long[] values, int count) {
        if (deltas.length < count) {
            deltas = new long[count];
        }
        subtract(values, count, deltas);
        return deltas;
    }

    /** May wrap around, and wraps back when decoded. */
    private static void subtract(long[] values, int count, long[] to) {
        for (int i = 1; i < count; i++) {
            to[i - 1] = values[i] - values[i - 1];
        }
    }

    private void runs(long[] values, int count, ByteWriter out) {
        if (runs[0].length < runCount) {
            runs[0] = new long[runCount];
            runs[1] = new long[runCount];
        }
        int found = find(values, count, runs[0], runs[1]);
        out.u8(RUNS);
        out.i32(found);
        for (long[] each : runs) { // packed: runs have no runs
            measure(each, found);
            out.u8(PACKED);
            packed(each, found, min, BitPacking.bitsFor(max - min), out);
        }
    }

    /** How many runs there are. */
    private static int find(long[] values, int count, long[] runValues, long[] lengths) {
        int run = 0;
        int start = 0;
        for (int i = 1; i < count; i++) {
            if (values[i] != values[start]) {
                runValues[run] = values[start];
                lengths[run++] = (long) i - start;
                start = i;
            }
        }
        runValues[run] = values[start];
        lengths[run++] = (long) count - start;
        return run;
    }

    /** Whether {@link IntDecoder} may give a value with the same low {@code width} bytes. Only plain and packed values are searched. */
    static boolean mayContain(ByteReader in, int count, int width, long value) {
        int encoding = in.u8();
        if (encoding != PLAIN && encoding != PACKED) {
            return true;
        }
        long base = encoding == PLAIN ? 0 : in.i64();
        int bits = encoding == PLAIN ? 8 * width : bits(in);
        long stored = (value - base) & -1L >>> (64 - 8 * width);
        return bits > 8 * width
                || BitPacking.contains(in.bytes(), in.skip(BitPacking.sizeBytes(count, bits)), count, bits, stored);
    }

    static int bits(ByteReader in) {
        int bits = in.u8();
        require(bits <= 64, "more than 64 bits a value");
        return bits;
    }

    static void require(boolean condition, String what) {
        if (!condition) {
            throw new CorruptionException("encoded column is damaged: " + what + "; fetch or restore the part");
        }
    }
}
