package io.millrace.ingest.block;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.input.RowDecoder;
import io.millrace.values.column.Column;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Schema;
import java.util.List;

/**
 * Reads a format of one column, such as RawBLOB, for a table that also has {@link MappedColumns}. As in other formats, those get their
 * type's default, since the value does not hold them. Owned by the consumer's thread.
 */
public final class OneColumnDecoder implements RowDecoder {
    private final int position;
    private final RowDecoder decoder;
    private final BlockBuilder values;

    private OneColumnDecoder(String format, Schema schema, int position, FormatSettings settings) {
        Schema one = new Schema(List.of(schema.field(position)));
        this.position = position;
        this.decoder = InputFormats.decoder(format, one, settings);
        this.values = new BlockBuilder(one, 1);
    }

    /** The format's own decoder wherever that can fill the table. */
    public static RowDecoder ifNeeded(String format, Schema schema, boolean isMapped, FormatSettings settings) {
        List<Integer> payload = MappedColumns.of(schema, isMapped).payload();
        return InputFormats.hasOneColumn(format) && schema.size() > 1 && payload.size() == 1
                ? new OneColumnDecoder(format, schema, payload.getFirst(), settings)
                : InputFormats.decoder(format, schema, settings);
    }

    @Override
    public int decode(byte[] source, int from, int length, BlockBuilder target) {
        values.clear();
        int rowCount = decoder.decode(source, from, length, values);
        Column read = values.column(0).build();
        for (int row = 0; row < rowCount; row++) {
            for (int i = 0; i < target.schema().size(); i++) {
                if (i == position) {
                    target.column(i).appendFrom(read, row);
                } else {
                    target.column(i).appendDefault();
                }
            }
        }
        return rowCount;
    }

    @Override
    public void resetErrors() {
        decoder.resetErrors();
    }

    @Override
    public long skippedRowCount() {
        return decoder.skippedRowCount();
    }
}
