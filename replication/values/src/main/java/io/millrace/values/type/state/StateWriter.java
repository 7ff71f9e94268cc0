package io.millrace.values.type.state;

import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.string.BytesWriter;

/** States as strings; in RowBinary without a length. */
final class StateWriter extends BytesWriter {
    private final byte[] emptyState;

    StateWriter(FormatSettings settings, byte[] emptyState) {
        super(settings);
        this.emptyState = emptyState;
    }

    @Override
    protected void load(Column c, int row) {
        if (((StringColumn) c).lengthAt(row) == 0) {
            show(emptyState, 0, emptyState.length);
        } else {
            super.load(c, row);
        }
    }

    @Override
    public void binary(Column c, int row, ByteSink out) {
        text(c, row, out);
    }
}
