package io.millrace.formats.output;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.HeaderLines;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The RowBinary family. */
public final class RowBinaryEncoder implements BlockEncoder {
    private final Schema schema;
    private final Writers writers;
    private final HeaderLines header;

    RowBinaryEncoder(Schema schema, FormatSettings settings, HeaderLines header) {
        this.schema = schema;
        this.writers = new Writers(schema, settings, false);
        this.header = header;
    }

    @Override
    public void begin(ByteSink out) {
        if (header != HeaderLines.NONE) {
            out.putVarint(schema.size());
        }
        for (List<String> line : header.texts(schema.fields())) {
            line.forEach(text -> string(text, out));
        }
    }

    public static void string(String text, ByteSink out) {
        byte[] b = text.getBytes(StandardCharsets.UTF_8);
        out.putSized(b, 0, b.length);
    }

    @Override
    public void write(Block block, ByteSink out) {
        writers.start(block);
        for (int r = 0; r < block.rowCount(); r++) {
            for (int i = 0; i < writers.size(); i++) {
                writers.field(i).binary(writers.column(i), writers.row(i, r), out);
            }
        }
    }
}
