package io.millrace.values.type.uuid;

import io.millrace.values.column.Column;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.PlainTextWriter;

/** UUID with dashes, in lower case. */
final class UuidWriter extends PlainTextWriter {
    private static final String HEX = "0123456789abcdef";

    UuidWriter() {
        super(UuidType.UUID.shape());
    }

    @Override
    public void text(Column c, int row, ByteSink out) {
        FixedBytesColumn f = (FixedBytesColumn) c;
        byte[] b = f.bytes();
        int start = f.startAt(row);
        for (int i = 0; i < 16; i++) {
            if (i == 4 || i == 6 || i == 8 || i == 10) {
                out.put('-');
            }
            byte value = b[start + (i < 8 ? 7 - i : 23 - i)];
            out.put(HEX.charAt(value >> 4 & 15));
            out.put(HEX.charAt(value & 15));
        }
    }
}
