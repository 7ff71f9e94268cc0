package io.millrace.values.type;

import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;

/** A reader of a type whose RowBinary is its stored value, unchecked: an integer of up to 8 bytes, or more bytes as they are. */
public abstract class FixedWidthReader extends ValueReader {
    private final int widthBytes;

    protected FixedWidthReader(ReadContext context, ColumnBuilder to, DataType type) {
        super(context, to, type::text);
        this.widthBytes = type.shape().widthBytes();
    }

    @Override
    public final int binary(byte[] b, int p, int end) {
        if (widthBytes <= Long.BYTES) {
            Append.bits(to, littleEndian(b, p, end, widthBytes));
        } else if (p + widthBytes > end) {
            throw allData(p, end, widthBytes);
        } else {
            Append.bytes(to, b, p, widthBytes);
        }
        return p + widthBytes;
    }
}
