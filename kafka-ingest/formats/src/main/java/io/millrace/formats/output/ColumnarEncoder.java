package io.millrace.formats.output;

import io.millrace.formats.columnar.ColumnarWriter;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.Block;

/** Formats that store data by column. */
record ColumnarEncoder(ColumnarWriter file) implements BlockEncoder {
    @Override
    public void begin(ByteSink out) {
        file.begin(out);
    }

    @Override
    public void write(Block block, ByteSink out) {
        file.write(block.columns(), block.rowCount(), out);
    }

    @Override
    public void end(OutputStatistics statistics, ByteSink out) {
        file.end(out);
    }

    @Override
    public long heldBytes() {
        return file.heldBytes();
    }
}
