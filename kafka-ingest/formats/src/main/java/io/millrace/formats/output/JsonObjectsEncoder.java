package io.millrace.formats.output;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.ObjectNameColumn;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;

/** JSONObjectEachRow: one object whose members are the rows. */
final class JsonObjectsEncoder implements BlockEncoder {
    private final Writers writers;
    private final JsonCells cells;
    /** Has the members' names; -1 if they are numbered. */
    private final int nameColumn;
    /** What stands before each value. */
    private final byte[][] keys;
    private long rows;

    JsonObjectsEncoder(Schema schema, FormatSettings settings) {
        this.writers = new Writers(schema, settings, false);
        this.cells = new JsonCells(settings, false, false);
        this.nameColumn = ObjectNameColumn.find(schema, settings);
        this.keys = new byte[schema.size()][];
        int first = nameColumn == 0 ? 1 : 0;
        for (int i = 0; i < keys.length; i++) {
            ByteSink key = new ByteSink(32);
            key.put(i > first ? "," : "");
            cells.string(schema.field(i).name(), key);
            key.put(':');
            keys[i] = key.copyBytes();
        }
    }

    @Override
    public void begin(ByteSink out) {
        rows = 0;
        out.put("{\n");
    }

    @Override
    public void write(Block block, ByteSink out) {
        writers.start(block);
        for (int r = 0; r < block.rowCount(); r++) {
            out.put(rows++ > 0 ? ",\n\t" : "\t");
            if (nameColumn < 0) {
                out.put("\"row_");
                out.putLong(rows);
                out.put('"');
            } else {
                cells.value(writers, nameColumn, r, out);
            }
            out.put(": {");
            for (int i = 0; i < keys.length; i++) {
                if (i != nameColumn) {
                    out.put(keys[i]);
                    cells.value(writers, i, r, out);
                }
            }
            out.put('}');
        }
    }

    @Override
    public void end(OutputStatistics statistics, ByteSink out) {
        out.put("\n}\n");
    }

    @Override
    public String contentType() {
        return "application/json; charset=UTF-8";
    }
}
