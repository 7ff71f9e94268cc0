package io.millrace.formats.output;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.CustomLayout;
import io.millrace.formats.layout.Delimiter;
import io.millrace.formats.layout.HeaderLines;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.List;

/** CustomSeparated, with and without header. */
final class CustomEncoder implements BlockEncoder {
    private final Writers writers;
    private final CustomLayout layout;
    private final ByteSink head = new ByteSink(64);
    private long rows;

    CustomEncoder(Schema schema, FormatSettings settings, HeaderLines header) {
        this.writers = new Writers(schema, settings, false);
        this.layout = CustomLayout.of(settings, false);
        layout.beforeResult().write(head);
        header.texts(schema.fields()).forEach(line -> headerLine(line, settings));
    }

    private void headerLine(List<String> texts, FormatSettings settings) {
        for (int i = 0; i < texts.size(); i++) {
            beforeField(i).write(head);
            layout.rule().write(texts.get(i), settings, head);
        }
        layout.afterRow().write(head);
        layout.betweenRows().write(head);
    }

    private Delimiter beforeField(int position) {
        return position == 0 ? layout.beforeRow() : layout.betweenFields();
    }

    @Override
    public void begin(ByteSink out) {
        rows = 0;
        out.put(head.array(), 0, head.length());
    }

    @Override
    public void write(Block block, ByteSink out) {
        writers.start(block);
        for (int r = 0; r < block.rowCount(); r++) {
            if (rows++ > 0) {
                layout.betweenRows().write(out);
            }
            for (int i = 0; i < writers.size(); i++) {
                beforeField(i).write(out);
                layout.rule().write(writers.field(i), writers.column(i), writers.row(i, r), out);
            }
            layout.afterRow().write(out);
        }
    }

    @Override
    public void end(OutputStatistics statistics, ByteSink out) {
        layout.afterResult().write(out);
    }

    @Override
    public String contentType() {
        return "text/plain; charset=UTF-8";
    }
}
