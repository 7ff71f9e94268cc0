package io.millrace.formats.orc;

import io.millrace.formats.columnar.ColumnarBytes;
import java.util.Arrays;
import java.util.stream.IntStream;

/** Decodes the run-length encodings of bytes and integers, one run at a time. */
final class OrcRuns {
    enum Encoding {
        BYTES, INTEGERS_V1, INTEGERS_V2
    }

    static final int MIN_REPEAT = 3;
    private static final int MAX_RUN = 512;
    /** The bit widths that a code of 5 bits can name. */
    private static final int[] WIDTHS = IntStream
            .concat(IntStream.rangeClosed(1, 24), IntStream.of(26, 28, 30, 32, 40, 48, 56, 64))
            .toArray();

    private final OrcStream in;
    private final Encoding encoding;
    private final boolean isSigned;
    private final long[] run = new long[MAX_RUN];
    private int size;
    private int at;
    // The byte that packed values or booleans are being taken from, highest bit first.
    private int packed;
    private int packedBits;

    OrcRuns(OrcStream in, Encoding encoding, boolean isSigned) {
        this.in = in;
        this.encoding = encoding;
        this.isSigned = isSigned;
    }

    long next() {
        if (at == size) {
            at = 0;
            if (encoding == Encoding.INTEGERS_V2) {
                readV2(in.nextByte());
            } else {
                readV1((byte) in.nextByte());
            }
        }
        return run[at++];
    }

    /** Booleans are the bits of a stream of {@link Encoding#BYTES}. */
    boolean nextBoolean() {
        if (packedBits == 0) {
            packed = (int) next();
            packedBits = Byte.SIZE;
        }
        return (packed >> --packedBits & 1) != 0;
    }

    private void readV1(int header) {
        boolean isBytes = encoding == Encoding.BYTES;
        boolean isRepeat = header >= 0;
        size = isRepeat ? header + MIN_REPEAT : -header;
        int step = isRepeat && !isBytes ? (byte) in.nextByte() : 0;
        for (int i = 0; i < size; i++) {
            if (isRepeat && i > 0) {
                run[i] = run[i - 1] + step;
            } else {
                run[i] = isBytes ? (byte) in.nextByte() : decoded(in.varint());
            }
        }
    }

    private void readV2(int header) {
        packedBits = 0;
        if (header >> 6 == 0) {
            size = (header & 7) + MIN_REPEAT;
            Arrays.fill(run, 0, size, decoded(bits(Byte.SIZE * ((header >> 3) + 1))));
            return;
        }
        size = ((header & 1) << 8 | in.nextByte()) + 1;
        int widthCode = header >> 1 & 31;
        switch (header >> 6) {
            case 1 -> readDirect(WIDTHS[widthCode]);
            case 2 -> readPatched(WIDTHS[widthCode]);
            default -> readDeltas(widthCode == 0 ? 0 : WIDTHS[widthCode]);
        }
    }

    private void readDirect(int width) {
        for (int i = 0; i < size; i++) {
            run[i] = decoded(bits(width));
        }
    }

    /** Small offsets from a base, then the high bits of the few large ones. */
    private void readPatched(int width) {
        int baseWidth = Byte.SIZE * ((int) bits(3) + 1);
        int patchWidth = WIDTHS[(int) bits(5)];
        int entryWidth = ColumnarBytes.upTo(Long.SIZE, patchWidth + bits(3) + 1, "the width of a patch");
        long patchCount = bits(5);
        long base = (bits(1) == 0 ? 1 : -1) * bits(baseWidth - 1);
        for (int i = 0; i < size; i++) {
            run[i] = base + bits(width);
        }
        packedBits = 0;
        int found = Arrays.binarySearch(WIDTHS, entryWidth);
        int gapWidth = WIDTHS[found < 0 ? ~found : found] - patchWidth;
        int position = 0;
        for (long i = 0; i < patchCount; i++) {
            position = ColumnarBytes.upTo(size - 1, position + bits(gapWidth), "the position of a patch");
            run[position] += bits(patchWidth) << width;
        }
    }

    /** The first step gives the direction. With a width of 0, all steps are the same. */
    private void readDeltas(int width) {
        run[0] = decoded(in.varint());
        long step = unzigzag(in.varint());
        for (int i = 1; i < size; i++) {
            run[i] = run[i - 1] + (i == 1 || width == 0 ? step : (step < 0 ? -1 : 1) * bits(width));
        }
    }

    private long bits(int width) {
        long value = 0;
        for (int left = width; left > 0;) {
            if (packedBits == 0) {
                packed = in.nextByte();
                packedBits = Byte.SIZE;
            }
            int count = Math.min(left, packedBits);
            packedBits -= count;
            left -= count;
            value = value << count | packed >> packedBits & (1L << count) - 1;
        }
        return value;
    }

    private long decoded(long value) {
        return isSigned ? unzigzag(value) : value;
    }

    private static long unzigzag(long value) {
        return value >>> 1 ^ -(value & 1);
    }
}
