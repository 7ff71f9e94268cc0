package io.millrace.database.table.keyvalue;

import io.millrace.formats.input.InputFormats;
import io.millrace.formats.input.RowDecoder;
import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.formats.output.OutputFormats;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.time.ZoneOffset;
import java.util.function.IntFunction;

/** Single rows in RowBinary, as keys and values of a store. */
final class RowBytes {
    private static final String FORMAT = "RowBinary";
    private static final FormatSettings SETTINGS = FormatSettings.defaults(ZoneOffset.UTC);

    private RowBytes() {}

    /** @throws UserException when the columns cannot be stored */
    static void check(Schema schema) {
        OutputFormats.encoder(FORMAT, schema, SETTINGS);
        decoder(schema);
    }

    /** The bytes of each row. For one thread. */
    static IntFunction<byte[]> of(Block block) {
        BlockEncoder encoder = OutputFormats.encoder(FORMAT, block.schema(), SETTINGS);
        ByteSink out = new ByteSink(256);
        return row -> {
            out.clear();
            encoder.begin(out);
            encoder.write(block.slice(row, row + 1), out);
            encoder.end(OutputStatistics.NONE, out);
            return out.copyBytes();
        };
    }

    static RowDecoder decoder(Schema schema) {
        return InputFormats.decoder(FORMAT, schema, SETTINGS);
    }
}
