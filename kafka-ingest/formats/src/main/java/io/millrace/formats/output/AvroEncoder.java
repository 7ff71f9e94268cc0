package io.millrace.formats.output;

import io.millrace.formats.avro.AvroContainerWriter;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;

/** Avro's object container file. */
final class AvroEncoder implements BlockEncoder {
    private final AvroContainerWriter file;

    AvroEncoder(Schema schema, FormatSettings settings) {
        this.file = new AvroContainerWriter(schema, settings);
    }

    @Override
    public void begin(ByteSink out) {
        file.begin(out);
    }

    @Override
    public void write(Block block, ByteSink out) {
        file.write(block, out);
    }

    @Override
    public void end(OutputStatistics statistics, ByteSink out) {
        file.flush(out);
    }
}
