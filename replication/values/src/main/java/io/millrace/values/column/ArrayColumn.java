package io.millrace.values.column;

import io.millrace.values.allowance.Allowance;

/**
 * Arrays: row count + 1 offsets into a column of elements.
 *
 * <p>Takes ownership of {@code offsets}, and nobody may write them; row r is {@code elements[offsets[offset + r], offsets[offset + r + 1])}.
 *
 * @param elements of all rows, also of rows outside this view
 */
@SuppressWarnings("ArrayRecordComponent") // see Column
public record ArrayColumn(int[] offsets, int offset, int rowCount, Column elements) implements Column {
    public ArrayColumn {
        if (offset < 0 || rowCount < 0 || offset + rowCount + 1 > offsets.length) {
            throw new IllegalArgumentException(
                    "offset=" + offset + " rowCount=" + rowCount + " offsets=" + offsets.length);
        }
    }

    public int startAt(int row) {
        return offsets[offset + row];
    }

    public int endAt(int row) {
        return offsets[offset + row + 1];
    }

    public int lengthAt(int row) {
        return endAt(row) - startAt(row);
    }

    @Override
    public ArrayColumn slice(int fromRow, int endRowExclusive) {
        return new ArrayColumn(offsets, offset + fromRow, endRowExclusive - fromRow, elements);
    }

    @Override
    public ArrayColumn gather(int[] rows, int count) {
        int[] out = new int[count + 1];
        long sum = 0;
        for (int i = 0; i < count; i++) {
            sum += lengthAt(rows[i]);
            out[i + 1] = (int) sum;
        }
        int total = Allowance.arrayLength(sum, 4);
        int[] picked = new int[total];
        int at = 0;
        for (int i = 0; i < count; i++) {
            int end = endAt(rows[i]);
            for (int e = startAt(rows[i]); e < end; e++) {
                picked[at++] = e;
            }
        }
        return new ArrayColumn(out, 0, count, elements.gather(picked, total));
    }

    @Override
    public long sizeBytes() {
        if (rowCount == 0) {
            return 0;
        }
        return 4L * rowCount + elements.slice(startAt(0), endAt(rowCount - 1)).sizeBytes();
    }
}
