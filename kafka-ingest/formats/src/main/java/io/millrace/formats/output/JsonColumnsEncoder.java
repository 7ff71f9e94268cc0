package io.millrace.formats.output;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.JsonColumnsKind;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.Arrays;

/** JSONColumns, JSONCompactColumns and JSONColumnsWithMetadata. Holds the whole result as text until its end. */
final class JsonColumnsEncoder implements BlockEncoder {
    /** The text is held several times while it is sent. */
    private static final long MAX_BYTES = Math.min(512 << 20, Runtime.getRuntime().maxMemory() / 32);

    private final Schema schema;
    private final JsonColumnsKind kind;
    private final Writers writers;
    private final JsonCells cells;
    private final JsonEncoder document;
    private final ByteSink[] columns;
    private long rows;
    private long sizeBytes;

    JsonColumnsEncoder(Schema schema, FormatSettings settings, JsonColumnsKind kind) {
        this.schema = schema;
        this.kind = kind;
        this.writers = new Writers(schema, settings, kind == JsonColumnsKind.WITH_METADATA);
        this.cells = new JsonCells(settings, false, kind == JsonColumnsKind.WITH_METADATA);
        this.document = new JsonEncoder(schema, settings, false, false);
        this.columns = new ByteSink[schema.size()];
    }

    @Override
    public void begin(ByteSink out) {
        rows = 0;
        sizeBytes = 0;
        Arrays.setAll(columns, _ -> new ByteSink(64));
    }

    @Override
    public void write(Block block, ByteSink out) {
        writers.start(block);
        for (int r = 0; r < block.rowCount(); r++) {
            for (int i = 0; i < columns.length; i++) {
                int before = columns[i].length();
                columns[i].put(rows > 0 ? ", " : "");
                cells.value(writers, i, r, columns[i]);
                sizeBytes += columns[i].length() - before;
            }
            rows++;
            if (sizeBytes > MAX_BYTES) {
                throw new UserException(ErrorCode.MEMORY_LIMIT_EXCEEDED, "The result has more than " + MAX_BYTES
                        + " bytes, and this format must hold all of it in memory. Use JSONEachRow or a LIMIT");
            }
        }
    }

    @Override
    public void end(OutputStatistics statistics, ByteSink out) {
        switch (kind) {
            case NAMED -> columns("{\n", "\t", "\n}\n", out);
            case COMPACT -> columns("[\n", "\t", "\n]\n", out);
            case WITH_METADATA -> {
                document.head(out);
                columns("\t{\n", "\t\t", "\n\t}", out);
                document.tail(rows, statistics, out);
            }
        }
    }

    private void columns(String opening, String indent, String closing, ByteSink out) {
        out.put(opening);
        for (int i = 0; i < columns.length && (rows > 0 || kind == JsonColumnsKind.NAMED); i++) {
            out.put(i > 0 ? ",\n" + indent : indent);
            if (kind != JsonColumnsKind.COMPACT) {
                cells.string(schema.field(i).name(), out);
                out.put(": ");
            }
            out.put('[');
            out.put(columns[i].array(), 0, columns[i].length());
            out.put(']');
        }
        out.put(closing);
    }

    @Override
    public String contentType() {
        return "application/json; charset=UTF-8";
    }
}
