package io.millrace.values.type.ip;

import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.PlainTextWriter;

/** Addresses in their usual notation. */
final class IpWriter extends PlainTextWriter {
    private final IpType type;
    private final IpAddress address = new IpAddress();

    IpWriter(IpType type) {
        super(type.shape());
        this.type = type;
    }

    @Override
    public void text(Column c, int row, ByteSink out) {
        address.load(c, row);
        address.write(type, out);
    }
}
