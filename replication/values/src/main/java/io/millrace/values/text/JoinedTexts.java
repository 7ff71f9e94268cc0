package io.millrace.values.text;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.StringColumn;

/** Makes a column of strings by writing each row straight into the column's array. */
public final class JoinedTexts {
    /** The size of the array is estimated from this part of the rows. */
    public static final int SAMPLE_SHARE = 32;
    /** A few long rows at the start must not make a statement ask for much memory that it does not need. */
    private static final int MOST_ESTIMATED_BYTES = 8 << 20;

    /** Writes the text of a row. The sink still has the rows before it, which must be left alone. */
    public interface RowText {
        void write(int row, ByteSink out);
    }

    private JoinedTexts() {}

    public static StringColumn of(int rowCount, RowText text) {
        int[] offsets = new int[Allowance.arrayLength(rowCount + 1L, Integer.BYTES)];
        int sampleRows = rowCount / SAMPLE_SHARE;
        ByteSink out = new ByteSink(Allowance.arrayLength(rowCount, 1));
        write(text, 0, sampleRows, out, offsets);
        out.reserve(estimate(out.length()));
        write(text, sampleRows, rowCount, out, offsets);
        return new StringColumn(out.array(), offsets, 0, rowCount);
    }

    /** The bytes to reserve once the sample is written. It is an eighth more than expected, since growing would copy them all. */
    public static int estimate(int sampleBytes) {
        return (int) Math.min(MOST_ESTIMATED_BYTES, (long) sampleBytes * SAMPLE_SHARE * 9 / 8);
    }

    private static void write(RowText text, int fromRow, int endRowExclusive, ByteSink out, int[] offsets) {
        for (int row = fromRow; row < endRowExclusive; row++) {
            text.write(row, out);
            offsets[row + 1] = out.length();
        }
    }
}
