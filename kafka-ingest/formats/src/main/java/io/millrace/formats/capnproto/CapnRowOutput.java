package io.millrace.formats.capnproto;

import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;

/** Writes rows as messages. Owned by one thread. */
public final class CapnRowOutput {
    private final CapnMapping mapping;
    private final CapnOutput message = new CapnOutput();
    private final CapnPlace root = new CapnPlace();

    /** @throws UserException the schema is missing, has an error or does not fit the columns */
    public CapnRowOutput(Schema columns, FormatSettings settings) {
        this.mapping = CapnMapping.of(columns, settings, true);
    }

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
