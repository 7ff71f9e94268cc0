package io.millrace.formats.output;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FloatText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;

/** One JSON document with meta data, rows and statistics: JSON, JSONCompact and their Strings variants. */
final class JsonEncoder implements BlockEncoder {
    private final Schema schema;
    private final Writers writers;
    private final JsonCells cells;
    private final boolean compact;
    private final boolean statisticsWanted;
    private long rows;

    JsonEncoder(Schema schema, FormatSettings settings, boolean compact, boolean strings) {
        this.schema = schema;
        this.writers = new Writers(schema, settings, true);
        this.cells = new JsonCells(settings, strings, true);
        this.compact = compact;
        this.statisticsWanted = settings.isOn(FormatSetting.OUTPUT_FORMAT_WRITE_STATISTICS);
    }

    @Override
    public void begin(ByteSink out) {
        rows = 0;
        head(out);
        out.put("\t[\n");
    }

    /** What stands before the data. */
    void head(ByteSink out) {
        out.put("{\n\t\"meta\":\n\t[\n");
        for (int i = 0; i < schema.size(); i++) {
            out.put("\t\t{\n\t\t\t\"name\": ");
            cells.string(schema.field(i).name(), out);
            out.put(",\n\t\t\t\"type\": ");
            cells.string(schema.field(i).declaredType().text(), out);
            out.put("\n\t\t}");
            out.put(i + 1 < schema.size() ? ",\n" : "\n");
        }
        out.put("\t],\n\n\t\"data\":\n");
    }

    @Override
    public void write(Block block, ByteSink out) {
        writers.start(block);
        for (int r = 0; r < block.rowCount(); r++) {
            if (rows++ > 0) {
                out.put(",\n");
            }
            out.put("\t\t");
            row(r, "\t\t", out);
        }
    }

    private void row(int r, String indent, ByteSink out) {
        if (compact) {
            compactRow(r, out);
            return;
        }
        out.put("{\n");
        for (int i = 0; i < schema.size(); i++) {
            out.put(indent);
            out.put('\t');
            cells.string(schema.field(i).name(), out);
            out.put(": ");
            cells.pretty(writers, i, r, indent.length() + 1, out);
            out.put(i + 1 < schema.size() ? ",\n" : "\n");
        }
        out.put(indent);
        out.put('}');
    }

    private void namedRow(String name, Block block, int r, String indent, ByteSink out) {
        out.put(indent + '"' + name + "\":" + (compact ? " " : "\n" + indent));
        writers.start(block);
        row(r, indent, out);
    }

    private void compactRow(int r, ByteSink out) {
        out.put('[');
        for (int i = 0; i < schema.size(); i++) {
            if (i > 0) {
                out.put(", ");
            }
            cells.value(writers, i, r, out);
        }
        out.put(']');
    }

    @Override
    public void end(OutputStatistics statistics, ByteSink out) {
        out.put("\n\t]");
        tail(rows, statistics, out);
    }

    /** What stands behind the data. */
    void tail(long rowCount, OutputStatistics statistics, ByteSink out) {
        statistics.totals().ifPresent(block -> {
            out.put(",\n\n");
            namedRow("totals", block, 0, "\t", out);
        });
        statistics.extremes().ifPresent(block -> {
            out.put(",\n\n\t\"extremes\":\n\t{\n");
            namedRow("min", block, 0, "\t\t", out);
            out.put(",\n");
            namedRow("max", block, 1, "\t\t", out);
            out.put("\n\t}");
        });
        out.put(",\n\n\t\"rows\": ");
        out.putLong(rowCount);
        if (statistics.rowsBeforeLimit() >= 0) {
            out.put(",\n\n\t\"rows_before_limit_at_least\": ");
            out.putLong(statistics.rowsBeforeLimit());
        }
        if (statisticsWanted) {
            out.put(",\n\n\t\"statistics\":\n\t{\n\t\t\"elapsed\": ");
            FloatText.write(statistics.elapsedNs() / 1e9, out);
            out.put(",\n\t\t\"rows_read\": ");
            out.putLong(statistics.rowsRead());
            out.put(",\n\t\t\"bytes_read\": ");
            out.putLong(statistics.bytesRead());
            out.put("\n\t}");
        }
        out.put("\n}\n");
    }

    @Override
    public String contentType() {
        return "application/json; charset=UTF-8";
    }
}
