package io.millrace.sql.bulk;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.ShortColumn;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A small code for each row of one batch, where its keys can have only few values: dictionaries, constants, and integers in a narrow
 * range, as flags, dates and sorted columns are. Where other keys come in runs, each run has a code. Rows of one code have one key, so
 * only the first of them is looked up, and the others find its number in an array. Used once, by one thread.
 */
public final class DenseCodes {
    private static final int MIN_ROWS = 64;
    /** A wide range shows in the first rows. */
    private static final int SAMPLE_ROWS = 16;
    /** Codes per row, where a lookup is expensive, as that of a string is. Else there are fewer codes than rows. */
    private static final int CODES_PER_DEAR_ROW = 8;
    private static final int MAX_CODES = 1 << 18;
    private static final int RUN_ROWS = 256;

    private final int[] codes;
    private final int codeCount;

    private DenseCodes(int[] codes, int codeCount) {
        this.codes = codes;
        this.codeCount = codeCount;
    }

    /** The first row of each code, ascending: any other row repeats one of these. Null if the rows may have too many values. */
    public static int @Nullable [] withoutRepeats(Column[] columns, int rowCount) {
        DenseCodes codes = of(columns, rowCount, true);
        return codes == null ? null : codes.firstRows();
    }

    /** Whether the rows are sure to have fewer keys than the limit, as the ranges of their columns show. */
    public static boolean areFewerThan(int limit, Column[] columns, int rowCount) {
        return ranges(columns, Math.min(SAMPLE_ROWS, rowCount), limit) != null
                && ranges(columns, rowCount, limit) != null;
    }

    /** Null if the keys may have too many values. */
    static @Nullable DenseCodes of(Column[] columns, int rowCount, boolean areLookupsDear) {
        if (rowCount < MIN_ROWS) {
            return null;
        }
        int limit = (int) Math.min(MAX_CODES, (long) rowCount * (areLookupsDear ? CODES_PER_DEAR_ROW : 1));
        IntegerBounds[] ranges = ranges(columns, SAMPLE_ROWS, limit) == null ? null : ranges(columns, rowCount, limit);
        if (ranges == null) {
            return ofRuns(columns, rowCount);
        }
        int[] codes = new int[Allowance.arrayLength(rowCount, Integer.BYTES)];
        int codeCount = 1;
        for (int c = 0; c < columns.length; c++) {
            int count = ranges[c].count(limit);
            if (count > 1) {
                addDigits(values(columns[c]), (int) ranges[c].least(), codeCount, codes);
                codeCount *= count;
            }
            if (columns[c] instanceof NullableColumn n) {
                addNulls(n.nulls(), n.offset(), codeCount, codes);
                codeCount *= 2;
            }
        }
        return new DenseCodes(codes, codeCount);
    }

    /** The first row of each run of equal keys; null unless such runs are common. */
    public static int @Nullable [] withoutRuns(Column[] columns, int rowCount) {
        DenseCodes codes = rowCount < MIN_ROWS ? null : ofRuns(columns, rowCount);
        return codes == null ? null : codes.firstRows();
    }

    private static @Nullable DenseCodes ofRuns(Column[] columns, int rowCount) {
        int[] codes = EqualNeighbours.runNumbers(columns, MIN_ROWS);
        if (codes == null || codes[MIN_ROWS - 1] >= MIN_ROWS / 2) {
            return null;
        }
        codes = Objects.requireNonNull(EqualNeighbours.runNumbers(columns, rowCount));
        return new DenseCodes(codes, codes[rowCount - 1] + 1);
    }

    private static IntegerBounds @Nullable [] ranges(Column[] columns, int rowCount, int limit) {
        IntegerBounds[] ranges = new IntegerBounds[columns.length];
        long codeCount = 1;
        for (int c = 0; c < columns.length && codeCount < limit; c++) {
            Column values = values(columns[c]);
            ranges[c] = switch (values) {
                case ConstColumn _ -> new IntegerBounds(0, 0);
                case DictionaryColumn d -> new IntegerBounds(0, d.dictionary().rowCount() - 1);
                case ByteColumn _,ShortColumn _,IntColumn _,LongColumn _ -> IntegerBounds.of(values, true, rowCount);
                default -> new IntegerBounds(Long.MIN_VALUE, Long.MAX_VALUE);
            };
            codeCount *= ranges[c].count(limit) * (columns[c] instanceof NullableColumn ? 2L : 1L);
        }
        return codeCount < limit ? ranges : null;
    }

    private static Column values(Column column) {
        return column instanceof NullableColumn n ? n.values() : column;
    }

    /** A code is a number with one digit for each column. The low 32 bits of a value are enough to tell its distance from the least. */
    private static void addDigits(Column column, int least, int weight, int[] codes) {
        switch (column) {
            case ByteColumn c -> addDigits(c.values(), c.offset(), least, weight, codes);
            case ShortColumn c -> addDigits(c.values(), c.offset(), least, weight, codes);
            case IntColumn c -> addDigits(c.values(), c.offset(), least, weight, codes);
            case LongColumn c -> addDigits(c.values(), c.offset(), least, weight, codes);
            case DictionaryColumn c -> addDigits(c.codes(), c.offset(), least, weight, codes);
            default -> throw new IllegalArgumentException("no digits in " + column.getClass().getSimpleName());
        }
    }

    private static void addDigits(byte[] values, int offset, int least, int weight, int[] codes) {
        for (int i = 0; i < codes.length; i++) {
            codes[i] += (values[offset + i] - least) * weight;
        }
    }

    private static void addDigits(short[] values, int offset, int least, int weight, int[] codes) {
        for (int i = 0; i < codes.length; i++) {
            codes[i] += (values[offset + i] - least) * weight;
        }
    }

    private static void addDigits(int[] values, int offset, int least, int weight, int[] codes) {
        for (int i = 0; i < codes.length; i++) {
            codes[i] += (values[offset + i] - least) * weight;
        }
    }

    private static void addDigits(long[] values, int offset, int least, int weight, int[] codes) {
        for (int i = 0; i < codes.length; i++) {
            codes[i] += ((int) values[offset + i] - least) * weight;
        }
    }

    private static void addNulls(byte[] nulls, int offset, int weight, int[] codes) {
        for (int i = 0; i < codes.length; i++) {
            codes[i] += Math.min(1, nulls[offset + i] & 0xFF) * weight;
        }
    }

    /** The first row of each code, ascending. */
    int[] firstRows() {
        byte[] isSeen = new byte[codeCount];
        int[] rows = new int[Math.min(codeCount, codes.length) + 1];
        int count = 0;
        for (int from = 0; from < codes.length && count < codeCount; from += RUN_ROWS) {
            for (int i = from, end = Math.min(codes.length, from + RUN_ROWS); i < end; i++) {
                rows[count] = i;
                count += 1 - isSeen[codes[i]];
                isSeen[codes[i]] = 1;
            }
        }
        return Arrays.copyOf(rows, count);
    }

    /** A number for each row, from those of the {@link #firstRows}. It takes the place of the codes. */
    int[] spread(int[] firstRows, int[] numbers) {
        int[] byCode = new int[codeCount];
        for (int i = 0; i < firstRows.length; i++) {
            byCode[codes[firstRows[i]]] = numbers[i];
        }
        for (int i = 0; i < codes.length; i++) {
            codes[i] = byCode[codes[i]];
        }
        return codes;
    }
}
