package io.millrace.formats.output;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.HeaderLines;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.values.column.ByteText;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.TextEscapes;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.tuple.TupleWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Fields in lines: the TabSeparated and CSV families, TSKV, Markdown's rows, LineAsString. */
final class DelimitedEncoder implements BlockEncoder {
    enum Notation {
        TSV, TSV_RAW, TSKV, CSV, RAW_BYTES
    }

    private final Schema schema;
    private final Writers writers;
    private final Notation notation;
    private final HeaderLines header;
    private final boolean splitsTuples;
    private final byte[] separator;
    private final byte[] lineEnd;

    DelimitedEncoder(Schema schema, FormatSettings settings, Notation notation, HeaderLines header) {
        this.schema = schema;
        this.writers = new Writers(schema, settings, false);
        this.notation = notation;
        this.header = header;
        boolean csv = notation == Notation.CSV;
        this.splitsTuples = csv && settings.isOn(FormatSetting.OUTPUT_FORMAT_CSV_SERIALIZE_TUPLE_INTO_SEPARATE_COLUMNS)
                && settings.isOn(FormatSetting.OUTPUT_FORMAT_CSV_HEADER_SERIALIZE_TUPLE_INTO_SEPARATE_COLUMNS);
        this.separator = switch (notation) {
            case CSV -> ByteText.encode(settings.text(FormatSetting.FORMAT_CSV_DELIMITER));
            case RAW_BYTES -> new byte[0];
            case TSV, TSV_RAW, TSKV -> new byte[] {'\t'};
        };
        boolean crlf = settings.isOn(
                csv ? FormatSetting.OUTPUT_FORMAT_CSV_CRLF_END_OF_LINE
                        : FormatSetting.OUTPUT_FORMAT_TSV_CRLF_END_OF_LINE);
        this.lineEnd = notation == Notation.RAW_BYTES ? new byte[0]
                : crlf ? new byte[] {'\r', '\n'} : new byte[] {'\n'};
    }

    @Override
    public void begin(ByteSink out) {
        List<Field> fields = splitsTuples ? TupleWriter.csvFields(schema.fields()) : schema.fields();
        for (List<String> line : header.texts(fields)) {
            headerLine(line, out);
        }
    }

    private void headerLine(List<String> texts, ByteSink out) {
        for (int i = 0; i < texts.size(); i++) {
            if (i > 0) {
                out.put(separator);
            }
            byte[] b = texts.get(i).getBytes(StandardCharsets.UTF_8);
            switch (notation) {
                case CSV -> TextEscapes.csv(b, 0, b.length, out);
                case TSV, TSKV -> TextEscapes.escaped(b, 0, b.length, out);
                case TSV_RAW, RAW_BYTES -> out.put(b);
            }
        }
        out.put(lineEnd);
    }

    @Override
    public void write(Block block, ByteSink out) {
        writers.start(block);
        for (int r = 0; r < block.rowCount(); r++) {
            for (int i = 0; i < writers.size(); i++) {
                if (i > 0) {
                    out.put(separator);
                }
                field(i, r, out);
            }
            out.put(lineEnd);
        }
    }

    private void field(int i, int r, ByteSink out) {
        ValueWriter w = writers.field(i);
        int row = writers.row(i, r);
        switch (notation) {
            case TSV -> w.escaped(writers.column(i), row, out);
            case TSV_RAW -> w.raw(writers.column(i), row, out);
            case TSKV -> {
                byte[] name = schema.field(i).name().getBytes(StandardCharsets.UTF_8);
                TextEscapes.escaped(name, 0, name.length, out);
                out.put('=');
                w.escaped(writers.column(i), row, out);
            }
            case CSV -> w.csv(writers.column(i), row, out);
            case RAW_BYTES -> w.text(writers.column(i), row, out);
        }
    }

    @Override
    public void end(OutputStatistics statistics, ByteSink out) {
        if (notation != Notation.TSKV && notation != Notation.RAW_BYTES) {
            statistics.totals().ifPresent(block -> section(block, out));
            statistics.extremes().ifPresent(block -> section(block, out));
        }
    }

    private void section(Block block, ByteSink out) {
        out.put('\n');
        write(block, out);
    }

    @Override
    public String contentType() {
        return switch (notation) {
            case CSV -> "text/csv; charset=UTF-8; header=" + (header == HeaderLines.NONE ? "absent" : "present");
            case TSV, TSV_RAW, TSKV -> "text/tab-separated-values; charset=UTF-8";
            case RAW_BYTES -> "application/octet-stream";
        };
    }
}
