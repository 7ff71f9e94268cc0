package io.millrace.formats.output;

import io.millrace.formats.tagged.TaggedOutput;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.Block;

/** MsgPack and BSONEachRow. */
record TaggedEncoder(TaggedOutput rows) implements BlockEncoder {
    @Override
    public void begin(ByteSink out) {
        // There is no header.
    }

    @Override
    public void write(Block block, ByteSink out) {
        for (int row = 0; row < block.rowCount(); row++) {
            rows.write(block, row, out);
        }
    }

    @Override
    public void end(OutputStatistics statistics, ByteSink out) {
        // The last row is the end.
    }

    @Override
    public String contentType() {
        return "application/octet-stream";
    }
}
