package io.millrace.formats.output;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.Block;

/** Null: nothing at all. */
final class NullEncoder implements BlockEncoder {
    @Override
    public void write(Block block, ByteSink out) {
        // Nothing.
    }

    @Override
    public String contentType() {
        return "text/plain; charset=UTF-8";
    }
}
