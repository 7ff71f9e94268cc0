package io.millrace.backup.plan;

/** How much a table, or a part of one, has. */
public record RowAmount(long rowCount, long sizeBytes) {
    public static final RowAmount NONE = new RowAmount(0, 0);

    public RowAmount plus(RowAmount other) {
        return new RowAmount(rowCount + other.rowCount, sizeBytes + other.sizeBytes);
    }

    @Override
    public String toString() {
        return rowCount + (rowCount == 1 ? " row" : " rows") + (sizeBytes == 0 ? "" : " (" + sizeBytes + " bytes)");
    }
}
