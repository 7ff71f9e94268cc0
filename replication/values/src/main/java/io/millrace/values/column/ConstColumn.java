package io.millrace.values.column;

/**
 * One value for every row: literals, and virtual columns of one source.
 *
 * @param single has one row and is not itself a ConstColumn
 */
public record ConstColumn(Column single, int rowCount) implements Column {
    public ConstColumn {
        if (single.rowCount() != 1 || single instanceof ConstColumn) {
            throw new IllegalArgumentException("a constant needs one plain row, got rowCount=" + single.rowCount());
        }
    }

    /** The same values as a plain column of {@code single}'s shape. */
    public Column copyFull() {
        return rowCount == 1 ? single : single.gather(new int[rowCount], rowCount);
    }

    @Override
    public boolean isNull(int row) {
        return single.isNull(0);
    }

    @Override
    public ConstColumn slice(int fromRow, int endRowExclusive) {
        return new ConstColumn(single, endRowExclusive - fromRow);
    }

    @Override
    public ConstColumn gather(int[] rows, int count) {
        return new ConstColumn(single, count);
    }

    @Override
    public long sizeBytes() {
        return single.sizeBytes();
    }
}
