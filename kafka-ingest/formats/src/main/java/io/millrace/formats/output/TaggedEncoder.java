package io.millrace.formats.output;

import io.millrace.formats.tagged.TaggedOutput;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.Block;

/** MsgPack and BSONEachRow. */
record TaggedEncoder(TaggedOutput rows) implements BlockEncoder {
    @Override
    public void write(Block block, ByteSink out) {
        for (int row = 0; row < block.rowCount(); row++) {
            rows.write(block, row, out);
        }
    }
}
