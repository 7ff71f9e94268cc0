package io.millrace.values.type.ip;

import io.millrace.values.column.Column;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.IntColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.PlainTextWriter;

/** Addresses in their usual notation. */
final class IpWriter extends PlainTextWriter {
    private final IpType type;
    private final IpAddress address = new IpAddress();

    IpWriter(IpType type) {
        this.type = type;
    }

    @Override
    public void text(Column c, int row, ByteSink out) {
        address.load(c, row);
        address.write(type, out);
    }

    @Override
    public void binary(Column c, int row, ByteSink out) {
        if (c instanceof FixedBytesColumn v6) {
            out.put(v6.bytes(), v6.startAt(row), v6.width());
        } else {
            out.putLittleEndian(((IntColumn) c).valueAt(row), 4);
        }
    }
}
