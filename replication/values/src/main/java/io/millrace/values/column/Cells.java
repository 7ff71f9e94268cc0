package io.millrace.values.column;

/** Integers out of columns of any width. */
public final class Cells {
    private Cells() {}

    /** Sign- or zero-extended. */
    public static long integer(Column c, int row, boolean signed) {
        if (c instanceof LongColumn l) {
            return l.valueAt(row);
        }
        if (c instanceof IntColumn i) {
            return signed ? i.valueAt(row) : Integer.toUnsignedLong(i.valueAt(row));
        }
        if (c instanceof ByteColumn b) {
            return signed ? b.valueAt(row) : b.unsignedAt(row);
        }
        if (c instanceof ShortColumn s) {
            return signed ? s.valueAt(row) : Short.toUnsignedInt(s.valueAt(row));
        }
        throw new IllegalStateException("no integers in " + c.getClass().getSimpleName());
    }
}
