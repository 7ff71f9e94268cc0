package io.millrace.formats.output;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;

/** Vertical: a line per value, a heading per row. */
final class VerticalEncoder implements BlockEncoder {
    private final Schema schema;
    private final Writers writers;
    private final PrettyCells cells;
    private final long maxRows;
    private final int widest;
    private long rows;

    VerticalEncoder(Schema schema, FormatSettings settings) {
        this.schema = schema;
        this.widest = schema.fields().stream().mapToInt(field -> PrettyCells.width(field.name())).max().orElse(0);
        this.writers = new Writers(schema, settings, false);
        this.cells = new PrettyCells(schema, settings);
        this.maxRows = (long) settings.number(FormatSetting.OUTPUT_FORMAT_PRETTY_MAX_ROWS);
    }

    @Override
    public void begin(ByteSink out) {
        rows = 0;
    }

    @Override
    public void write(Block block, ByteSink out) {
        writers.start(block);
        for (int r = 0; r < block.rowCount(); r++) {
            if (rows >= maxRows) {
                rows++;
                continue;
            }
            if (rows++ > 0) {
                out.put('\n');
            }
            row("Row " + rows + ":", r, out);
        }
    }

    private void row(String heading, int r, ByteSink out) {
        out.put(heading);
        out.put('\n');
        out.repeat("─", heading.length());
        out.put('\n');
        for (int i = 0; i < schema.size(); i++) {
            String name = schema.field(i).name();
            out.put(name);
            out.put(": ");
            out.repeat(" ", widest - PrettyCells.width(name));
            writers.field(i).text(writers.column(i), writers.row(i, r), out);
            cells.tip(i, writers.column(i), writers.row(i, r), out);
            out.put('\n');
        }
    }

    @Override
    public void end(OutputStatistics statistics, ByteSink out) {
        if (rows > maxRows) {
            out.put("\nShowed first " + maxRows + ".\n");
        }
        if (statistics.totals().isPresent() || statistics.extremes().isPresent()) {
            out.put('\n');
        }
        statistics.totals().ifPresent(block -> namedRow("Totals:", block, 0, out));
        statistics.extremes().ifPresent(block -> {
            namedRow("Min:", block, 0, out);
            namedRow("Max:", block, 1, out);
        });
    }

    private void namedRow(String heading, Block block, int r, ByteSink out) {
        out.put('\n');
        writers.start(block);
        row(heading, r, out);
    }

    @Override
    public String contentType() {
        return "text/plain; charset=UTF-8";
    }
}
