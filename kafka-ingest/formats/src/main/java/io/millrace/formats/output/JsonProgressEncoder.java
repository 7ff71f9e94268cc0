package io.millrace.formats.output;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.HeaderLines;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;

/** JSONEachRowWithProgress and its relatives: each line is an object whose one key says what it holds. Progress comes once, at the end. */
final class JsonProgressEncoder implements BlockEncoder {
    private final Schema schema;
    private final JsonCells cells;
    private final JsonEachRowEncoder rows;

    JsonProgressEncoder(Schema schema, FormatSettings settings, boolean compact, boolean strings) {
        this.schema = schema;
        this.cells = new JsonCells(settings, strings, false);
        this.rows = new JsonEachRowEncoder(schema, settings, compact, strings, HeaderLines.NONE);
    }

    @Override
    public void begin(ByteSink out) {
        out.put("{\"meta\":[");
        for (int i = 0; i < schema.size(); i++) {
            out.put(i == 0 ? "{\"name\":" : ",{\"name\":");
            cells.string(schema.field(i).name(), out);
            out.put(",\"type\":");
            cells.string(schema.field(i).declaredType().text(), out);
            out.put('}');
        }
        out.put("]}\n");
    }

    @Override
    public void write(Block block, ByteSink out) {
        rows.writeUnder("row", block, out);
    }

    @Override
    public void end(OutputStatistics statistics, ByteSink out) {
        statistics.totals().ifPresent(totals -> rows.writeUnder("totals", totals, out));
        statistics.extremes().ifPresent(extremes -> {
            rows.writeUnder("min", extremes.slice(0, 1), out);
            rows.writeUnder("max", extremes.slice(1, 2), out);
        });
        out.put("{\"progress\":{\"read_rows\":\"" + statistics.rowsRead() + "\",\"read_bytes\":\""
                + statistics.bytesRead() + "\",\"elapsed_ns\":\"" + statistics.elapsedNs() + "\"}}\n");
        if (statistics.rowsBeforeLimit() >= 0) {
            out.put("{\"rows_before_limit_at_least\":" + statistics.rowsBeforeLimit() + "}\n");
        }
    }

    @Override
    public String contentType() {
        return "application/json; charset=UTF-8";
    }
}
