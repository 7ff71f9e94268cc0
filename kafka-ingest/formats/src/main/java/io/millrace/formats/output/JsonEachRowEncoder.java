package io.millrace.formats.output;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.HeaderLines;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** One JSON value a line: objects, or arrays for the Compact family; values as they are, or all as strings. */
final class JsonEachRowEncoder implements BlockEncoder {
    private final Schema schema;
    private final Writers writers;
    private final JsonCells cells;
    private final byte[][] keys;
    private final boolean compact;
    private final HeaderLines header;
    private final boolean inArray;
    private boolean first = true;

    JsonEachRowEncoder(Schema schema, FormatSettings settings, boolean compact, boolean strings, HeaderLines header) {
        this.schema = schema;
        this.writers = new Writers(schema, settings, false);
        this.cells = new JsonCells(settings, strings, false);
        this.compact = compact;
        this.header = header;
        this.inArray = settings.isOn(FormatSetting.OUTPUT_FORMAT_JSON_ARRAY_OF_ROWS) && !compact;
        this.keys = new byte[schema.size()][];
        for (int i = 0; i < keys.length; i++) {
            ByteSink key = new ByteSink(32);
            cells.string(schema.field(i).name(), key);
            key.put(':');
            keys[i] = key.copyBytes();
        }
    }

    @Override
    public void begin(ByteSink out) {
        first = true;
        if (inArray) {
            out.put("[\n");
        }
        for (List<String> line : header.texts(schema.fields())) {
            headerLine(line, out);
        }
    }

    private void headerLine(List<String> texts, ByteSink out) {
        out.put('[');
        for (int i = 0; i < texts.size(); i++) {
            if (i > 0) {
                out.put(", ");
            }
            cells.string(texts.get(i), out);
        }
        out.put("]\n");
    }

    @Override
    public void write(Block block, ByteSink out) {
        writers.start(block);
        for (int r = 0; r < block.rowCount(); r++) {
            if (inArray && !first) {
                out.put(",\n");
            }
            first = false;
            row(r, out);
            if (!inArray) {
                out.put('\n');
            }
        }
    }

    /** Each row as the value of an object with one key. */
    void writeUnder(String key, Block block, ByteSink out) {
        String opening = "{\"" + key + "\":";
        writers.start(block);
        for (int r = 0; r < block.rowCount(); r++) {
            out.put(opening);
            row(r, out);
            out.put("}\n");
        }
    }

    private void row(int r, ByteSink out) {
        out.put(compact ? '[' : '{');
        for (int i = 0; i < keys.length; i++) {
            if (i > 0) {
                out.put(',');
                if (compact) {
                    out.put(' ');
                }
            }
            if (!compact) {
                out.put(keys[i]);
            }
            cells.value(writers, i, r, out);
        }
        out.put(compact ? ']' : '}');
    }

    @Override
    public void end(OutputStatistics statistics, ByteSink out) {
        if (inArray) {
            out.put("\n]\n".getBytes(StandardCharsets.UTF_8));
        }
    }

    @Override
    public String contentType() {
        return inArray ? "application/json; charset=UTF-8" : "application/x-ndjson; charset=UTF-8";
    }
}
