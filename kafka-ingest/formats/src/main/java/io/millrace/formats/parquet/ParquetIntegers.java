package io.millrace.formats.parquet;

import io.millrace.formats.columnar.ColumnarBytes;
import io.millrace.formats.columnar.UnpackBudget;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Decodes packed integers: RLE (a mix of repeated and bit-packed runs) one by one, and DELTA_BINARY_PACKED at once. */
final class ParquetIntegers {
    private final ByteBuffer in;
    private final int widthBits;
    private long leftInRun;
    private boolean isPacked;
    private long bitPosition;

    ParquetIntegers(ByteBuffer in, int widthBits) {
        this.in = in;
        this.widthBits = ColumnarBytes.upTo(Integer.SIZE, widthBits, "a bit width");
    }

    long next() {
        if (widthBits == 0) {
            return 0;
        }
        while (leftInRun == 0) {
            long header = varint(in);
            long count = ColumnarBytes.upTo(Integer.MAX_VALUE, header >>> 1, "the length of a run");
            isPacked = (header & 1) != 0;
            leftInRun = isPacked ? count * 8 : count;
            // Some writers do not pad the last run.
            bitPosition = 8L * ColumnarBytes.skip(in,
                    isPacked ? Math.min(count * widthBits, in.remaining()) : (widthBits + 7) / 8);
        }
        leftInRun--;
        long value = bits(in, bitPosition, widthBits);
        bitPosition += isPacked ? widthBits : 0;
        return value;
    }

    static long[] deltas(ByteBuffer in, int maxCount, UnpackBudget budget) {
        int blockSize = ColumnarBytes.upTo(Integer.MAX_VALUE, varint(in), "the size of a delta block");
        int miniblocks = ColumnarBytes.upTo(blockSize / 8, varint(in), "the number of miniblocks");
        ColumnarBytes.require(miniblocks > 0, "a delta block has no miniblocks");
        int miniblockSize = blockSize / miniblocks;
        int count = ColumnarBytes.upTo(maxCount, varint(in), "the number of deltas");
        budget.reserve((long) count * Long.BYTES);
        long[] values = new long[count];
        Arrays.fill(values, 0, Math.min(1, count), zigzag(in));
        int done = 1;
        while (done < count) {
            long minDelta = zigzag(in);
            ByteBuffer widths = ColumnarBytes.take(in, miniblocks);
            while (widths.hasRemaining() && done < count) {
                int width = ColumnarBytes.upTo(Long.SIZE, widths.get(), "a bit width");
                long start = 8L * ColumnarBytes.skip(in, Math.min((long) miniblockSize * width / 8, in.remaining()));
                for (long i = 0; i < miniblockSize && done < count; i++, done++) {
                    values[done] = values[done - 1] + minDelta + bits(in, start + i * width, width);
                }
            }
        }
        return values;
    }

    static long bits(ByteBuffer in, long position, int width) {
        long value = 0;
        int done = 0;
        while (done < width) {
            int shift = (int) (position + done & 7);
            value |= (in.get((int) (position + done >>> 3)) & 0xFFL) >>> shift << done;
            done += 8 - shift;
        }
        return value & -1L >>> Long.SIZE - width;
    }

    private static long zigzag(ByteBuffer in) {
        long value = varint(in);
        return value >>> 1 ^ -(value & 1);
    }

    static long varint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw ColumnarBytes.damaged("a number has more than 64 bits");
    }
}
