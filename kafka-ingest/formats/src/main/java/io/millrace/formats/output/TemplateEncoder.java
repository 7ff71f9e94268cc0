package io.millrace.formats.output;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.formats.layout.TemplateLayout;
import io.millrace.formats.layout.TextTemplate;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FloatText;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.Optional;

/** Template. */
final class TemplateEncoder implements BlockEncoder {
    private final Writers writers;
    private final TemplateLayout layout;
    private long rows;

    TemplateEncoder(Schema schema, FormatSettings settings) {
        this.writers = new Writers(schema, settings, false);
        this.layout = TemplateLayout.of(schema, settings, false);
    }

    @Override
    public void begin(ByteSink out) {
        // Not in the constructor: a Kafka table that only reads may have such a template.
        if (layout.slots().anyMatch(slot -> slot.index() < 0)) {
            throw TextTemplate.invalid("a place without a name can be read, but not written");
        }
        rows = 0;
        layout.result().start().write(out);
    }

    @Override
    public void write(Block block, ByteSink out) {
        writers.start(block);
        for (int r = 0; r < block.rowCount(); r++) {
            if (rows++ > 0) {
                layout.betweenRows().write(out);
            }
            row(r, out);
        }
    }

    private void row(int r, ByteSink out) {
        layout.row().start().write(out);
        for (TextTemplate.Slot slot : layout.row().slots()) {
            int i = slot.index();
            slot.rule().write(writers.field(i), writers.column(i), writers.row(i, r), out);
            slot.after().write(out);
        }
    }

    private void extraRow(Optional<Block> block, int r, String problem, ByteSink out) {
        writers.start(block.orElseThrow(() -> TextTemplate.invalid(problem)));
        row(r, out);
    }

    @Override
    public void end(OutputStatistics statistics, ByteSink out) {
        for (TextTemplate.Slot slot : layout.result().slots()) {
            switch (TemplateLayout.PARTS.get(slot.index())) {
                case DATA -> {
                    // written already
                }
                case TOTALS -> extraRow(statistics.totals(), 0, "${totals} needs WITH TOTALS", out);
                case MIN -> extraRow(statistics.extremes(), 0, "${min} needs extremes = 1 and at least one row", out);
                case MAX -> extraRow(statistics.extremes(), 1, "${max} needs extremes = 1 and at least one row", out);
                case ROWS -> out.putLong(rows);
                case ROWS_BEFORE_LIMIT -> out.putLong(Math.max(rows, statistics.rowsBeforeLimit()));
                case TIME -> FloatText.write(statistics.elapsedNs() / 1e9, out);
                case ROWS_READ -> out.putLong(statistics.rowsRead());
                case BYTES_READ -> out.putLong(statistics.bytesRead());
            }
            slot.after().write(out);
        }
    }

    @Override
    public String contentType() {
        return "text/plain; charset=UTF-8";
    }
}
