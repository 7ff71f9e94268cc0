package io.millrace.values.column;

/**
 * LowCardinality: a dictionary without duplicates and one code per row. Over Nullable the dictionary's entry 0 stands for NULL
 * and holds a default. The dictionary may hold entries that no row uses, and its order means nothing.
 *
 * <p>Takes ownership of {@code codes}, and nobody may write them; row 0 is at {@code offset}.
 *
 * @param dictionary of the plain inner shape (never a NullableColumn)
 * @param isNullable whether code 0 means NULL
 */
@SuppressWarnings("ArrayRecordComponent") // see Column
public record DictionaryColumn(Column dictionary, boolean isNullable, int[] codes, int offset,
        int rowCount) implements Column {
    public DictionaryColumn {
        if (offset < 0 || rowCount < 0 || offset + rowCount > codes.length) {
            throw new IllegalArgumentException("offset=" + offset + " rowCount=" + rowCount + " codes=" + codes.length);
        }
    }

    public int codeAt(int row) {
        return codes[offset + row];
    }

    @Override
    public boolean isNull(int row) {
        return isNullable && codes[offset + row] == 0;
    }

    /** The same values without the dictionary: the inner shape, inside a NullableColumn when nullable. */
    public Column copyFlat() {
        int[] rows = new int[rowCount];
        System.arraycopy(codes, offset, rows, 0, rowCount);
        Column flat = dictionary.gather(rows, rowCount);
        if (!isNullable) {
            return flat;
        }
        byte[] nulls = new byte[rowCount];
        for (int i = 0; i < rowCount; i++) {
            nulls[i] = (byte) (rows[i] == 0 ? 1 : 0);
        }
        return new NullableColumn(nulls, 0, flat);
    }

    @Override
    public DictionaryColumn slice(int fromRow, int endRowExclusive) {
        return new DictionaryColumn(dictionary, isNullable, codes, offset + fromRow, endRowExclusive - fromRow);
    }

    /** Shares the dictionary. */
    @Override
    public DictionaryColumn gather(int[] rows, int count) {
        int[] out = new int[count];
        for (int i = 0; i < count; i++) {
            out[i] = codes[offset + rows[i]];
        }
        return new DictionaryColumn(dictionary, isNullable, out, 0, count);
    }

    @Override
    public long sizeBytes() {
        return 4L * rowCount + dictionary.sizeBytes();
    }
}
