package io.millrace.storage.part;

import static io.millrace.storage.part.IntCodec.require;

import java.util.Arrays;

/**
 * Reads the values of some rows from what {@link IntCodec} wrote, and passes over the others. Rows are given in ascending order. Only the
 * lowest {@code width} bytes of each result are meant. Owned by one thread.
 */
final class SparseInts {
    /** With more than one wanted row in so many, it is quicker to add all deltas up than those between the rows. */
    private static final int ROWS_PER_SUM = 64;

    private final IntDecoder whole;

    SparseInts(IntDecoder whole) {
        this.whole = whole;
    }

    long[] read(ByteReader in, int count, int width, int[] rows) {
        long[] values = new long[rows.length];
        int encoding = in.u8();
        if (encoding == IntCodec.DELTA && rows.length > count / ROWS_PER_SUM) {
            pick(whole.summed(encoding, in, count, width), rows, values);
            return values;
        }
        switch (encoding) {
            case IntCodec.PLAIN -> new Packed(in.bytes(), in.skip((long) count * width), 0, Byte.SIZE * width)
                    .pick(rows, values);
            case IntCodec.CONST -> Arrays.fill(values, in.bits(width));
            case IntCodec.PACKED -> Packed.next(in, count, width).pick(rows, values);
            case IntCodec.DELTA -> {
                require(count > 0, "deltas of no values");
                long first = in.i64();
                Packed.next(in, count - 1, Long.BYTES).addUp(first, rows, values);
            }
            case IntCodec.RUNS -> {
                int runCount = IntDecoder.runCount(in, count);
                Packed.next(in, runCount, Long.BYTES)
                        .pick(runsOf(rows, whole.runLengths(in, runCount, count)), values);
            }
            default -> pick(whole.summed(encoding, in, count, width), rows, values);
        }
        return values;
    }

    private static void pick(long[] all, int[] rows, long[] out) {
        for (int i = 0; i < rows.length; i++) {
            out[i] = all[rows[i]];
        }
    }

    private static int[] runsOf(int[] rows, int[] lengths) {
        int[] runs = new int[rows.length];
        for (int i = 0, run = 0, end = lengths[0]; i < rows.length; i++) {
            while (rows[i] >= end) {
                end += lengths[++run];
            }
            runs[i] = run;
        }
        return runs;
    }

    /** Values of {@code bits} each that begin at {@code bytes[at]}, and lack their base. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Packed(byte[] bytes, int at, long base, int bits) {
        static Packed next(ByteReader in, int count, int width) {
            long base = in.i64();
            int bits = IntCodec.bits(in);
            require(bits <= Byte.SIZE * width, "more bits than a value has");
            return new Packed(in.bytes(), in.skip(((long) count * bits + 7) >>> 3), base, bits);
        }

        void pick(int[] places, long[] out) {
            for (int i = 0; i < places.length; i++) {
                out[i] = base + BitPacking.valueAt(bytes, at, places[i], bits);
            }
        }

        /** Takes the values as differences, and adds up only those before the last wanted row. */
        void addUp(long first, int[] rows, long[] out) {
            long sum = first;
            for (int i = 0, from = 0; i < rows.length; from = rows[i++]) {
                sum += base * (rows[i] - from) + BitPacking.sum(bytes, at, from, rows[i], bits);
                out[i] = sum;
            }
        }
    }
}
