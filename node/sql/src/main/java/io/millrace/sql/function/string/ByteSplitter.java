package io.millrace.sql.function.string;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringInput;
import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * Splits each row of a column at the bytes of a set, and drops empty pieces. Pieces are short and of any length, so a branch at their ends would often be
 * mispredicted. Instead, every byte is copied and every end is noted, and the two positions move on only where that was right. Immutable.
 */
final class ByteSplitter {
    /** So many bytes of a row are split at a time, since each may need room for a piece. */
    private static final int CHUNK_BYTES = 1 << 12;

    /** 0 for a separator, 1 for any other byte. */
    private final byte[] kept = new byte[256];

    /** @param isSeparator gets bytes without their sign */
    ByteSplitter(IntPredicate isSeparator) {
        for (int value = 0; value < kept.length; value++) {
            kept[value] = (byte) (isSeparator.test(value) ? 0 : 1);
        }

    }

    /** An array of the first {@code most} pieces for each row. */
    Column split(StringInput texts, int rowCount, long most) {
        long textBytes = rowCount == 0 ? 0
                : texts.isConstant() ? (long) rowCount * texts.length(0) : texts.end(rowCount - 1) - texts.start(0);
        Pieces pieces = new Pieces(textBytes, rowCount);
        int[] offsets = new int[Allowance.arrayLength(rowCount + 1L, Integer.BYTES)];
        for (int row = 0; row < rowCount; row++) {
            int end = texts.end(row);
            for (int at = texts.start(row); at < end && pieces.count - offsets[row] < most;) {
                int chunkEnd = at + Math.min(end - at, CHUNK_BYTES);
                pieces.add(texts.bytes(), at, chunkEnd);
                at = chunkEnd;
            }
            pieces.endRow(offsets[row] + Math.min(most, Integer.MAX_VALUE));
            offsets[row + 1] = pieces.count;
        }
        return new ArrayColumn(offsets, 0, rowCount, new StringColumn(pieces.bytes, pieces.ends, 0, pieces.count));
    }

    /** The strings of all rows. The last piece is open: it has the bytes from {@code ends[count]} to {@code length}. */
    private final class Pieces {
        final byte[] bytes;
        int[] ends;
        int length;
        int count;

        Pieces(long textBytes, int rowCount) {
            bytes = new byte[Allowance.arrayLength(textBytes, 1)];
            ends = new int[Allowance.arrayLength(Math.min(textBytes / 8, 16L * rowCount) + rowCount + 1,
                    Integer.BYTES)];
        }

        void add(byte[] text, int from, int end) {
            int[] noted = reserve(end - from);
            byte[] copy = bytes;
            int at = length;
            int piece = count + 1;
            int mayEnd = at > noted[count] ? 1 : 0;
            for (int i = from; i < end; i++) {
                int isKept = kept[text[i] & 0xFF];
                copy[at] = text[i];
                noted[piece] = at;
                at += isKept;
                piece += mayEnd & ~isKept;
                mayEnd = isKept;
            }
            length = at;
            count = piece - 1;
        }

        void endRow(long mostCount) {
            reserve(1)[count + 1] = length;
            count = (int) Math.min(mostCount, count + (length > ends[count] ? 1 : 0));
            length = ends[count];
        }

        private int[] reserve(int more) {
            if (ends.length - count <= more) {
                ends = Arrays.copyOf(ends, Allowance.grownLength(ends.length, count + 1L + more, Integer.BYTES));
            }
            return ends;
        }
    }
}
