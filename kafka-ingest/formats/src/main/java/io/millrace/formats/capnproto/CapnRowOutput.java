package io.millrace.formats.capnproto;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;

/** Writes rows as messages. The schema is loaded again after SYSTEM DROP FORMAT SCHEMA CACHE. Owned by one thread. */
public final class CapnRowOutput implements BlockEncoder {
    private final Schema columns;
    private final FormatSettings settings;
    private final CapnOutput message = new CapnOutput();
    private final CapnPlace root = new CapnPlace();
    private long generation;
    private CapnMapping mapping;

    /** @throws UserException the schema is missing, has an error or does not fit the columns */
    public CapnRowOutput(Schema columns, FormatSettings settings) {
        this.columns = columns;
        this.settings = settings;
        this.generation = settings.schemas().generation();
        this.mapping = CapnMapping.of(columns, settings, true);
    }

    @Override
    public void begin(ByteSink out) {
        long current = settings.schemas().generation();
        if (current != generation) {
            mapping = CapnMapping.of(columns, settings, true);
            generation = current;
        }
    }

    @Override
    public void write(Block block, ByteSink out) {
        for (int row = 0; row < block.rowCount(); row++) {
            message.begin(mapping.root(), root);
            for (int i = 0; i < mapping.steps().size(); i++) {
                mapping.steps().get(i).write(block.column(i), row, message, root);
            }
            message.end(out);
        }
    }
}
