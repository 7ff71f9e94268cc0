package io.millrace.formats.output;

import io.millrace.formats.capnproto.CapnRowOutput;
import io.millrace.formats.layout.BlockEncoder;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;

/** CapnProto. The schema is loaded again after SYSTEM DROP FORMAT SCHEMA CACHE. */
final class CapnProtoEncoder implements BlockEncoder {
    private final Schema schema;
    private final FormatSettings settings;
    private long generation;
    private CapnRowOutput rows;

    CapnProtoEncoder(Schema schema, FormatSettings settings) {
        this.schema = schema;
        this.settings = settings;
        this.generation = settings.schemas().generation();
        this.rows = new CapnRowOutput(schema, settings);
    }

    @Override
    public void begin(ByteSink out) {
        long current = settings.schemas().generation();
        if (current != generation) {
            rows = new CapnRowOutput(schema, settings);
            generation = current;
        }
    }

    @Override
    public void write(Block block, ByteSink out) {
        rows.write(block, out);
    }
}
