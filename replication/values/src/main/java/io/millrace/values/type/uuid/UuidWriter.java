package io.millrace.values.type.uuid;

import io.millrace.values.column.Column;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.Digits;
import io.millrace.values.text.PlainTextWriter;

/** UUID with dashes, in lower case. */
final class UuidWriter extends PlainTextWriter {

    UuidWriter() {
        super(UuidType.UUID.shape());
    }

    @Override
    public void text(Column c, int row, ByteSink out) {
        FixedBytesColumn ids = (FixedBytesColumn) c;
        long high = ids.wordAt(row, 0);
        long low = ids.wordAt(row, 1);
        out.putWord(Digits.hexWord((int) (high >>> 32), 'a'), 8);
        putGroups(Digits.hexWord((int) high, 'a'), out);
        putGroups(Digits.hexWord((int) (low >>> 32), 'a'), out);
        out.putWord(Digits.hexWord((int) low, 'a'), 8);
    }

    /** Two groups of four digits, each after a dash. */
    private static void putGroups(long digits, ByteSink out) {
        out.putWord(digits << 8 | '-', 5);
        out.putWord(digits >>> 32 << 8 | '-', 5);
    }
}
