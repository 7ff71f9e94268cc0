package io.millrace.server.http;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.formats.output.NativeEncoder;
import io.millrace.formats.output.OutputFormats;
import io.millrace.server.formatschema.ReadOnlySchemas;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.io.IOException;
import java.io.OutputStream;
import java.time.ZoneId;

/** ClickHouse's output formats. Immutable. */
public final class FormatEncodings implements OutputEncodings {
    /** Most answers are small, and a sink grows. */
    private static final int SINK_BYTES = 1 << 11;
    /** A sink that one huge block made grow is not kept. */
    private static final int SINK_KEEP_BYTES = 1 << 22;

    private final FormatSettings defaults;

    /** @param serverZone of DateTime columns that name none */
    public FormatEncodings(ZoneId serverZone, ExternalSchemas schemas) {
        this.defaults = FormatSettings.defaults(serverZone).withSchemas(schemas);
    }

    @Override
    public OutputEncoding open(String format, Schema schema, SettingValues settings, long clientRevision) {
        FormatSettings allowed = settings.get(QuerySettings.READONLY) == 0 ? defaults
                : defaults.withSchemas(new ReadOnlySchemas(defaults.schemas()));
        FormatSettings chosen = settings.formats(allowed);
        return new Encoding(format,
                format.equalsIgnoreCase("Native")
                        ? new NativeEncoder(schema, chosen,
                                (int) Math.min(clientRevision, NativeEncoder.NEWEST_REVISION))
                        : OutputFormats.encoder(format, schema, chosen));
    }

    private static final class Encoding implements OutputEncoding {
        private final String name;
        private final BlockEncoder encoder;
        private ByteSink sink = new ByteSink(SINK_BYTES);

        Encoding(String name, BlockEncoder encoder) {
            this.name = name;
            this.encoder = encoder;
        }

        /** As the client wrote it, which is also what ClickHouse echoes. */
        @Override
        public String formatName() {
            return name;
        }

        @Override
        public String contentType() {
            return encoder.contentType();
        }

        @Override
        public void begin(OutputStream out) throws IOException {
            encoder.begin(sink);
            pass(out);
        }

        @Override
        public void block(Block block, OutputStream out) throws IOException {
            encoder.write(block, sink);
            pass(out);
        }

        @Override
        public void end(OutputStatistics statistics, OutputStream out) throws IOException {
            encoder.end(statistics, sink);
            pass(out);
        }

        private void pass(OutputStream out) throws IOException {
            out.write(sink.array(), 0, sink.length());
            if (sink.array().length > SINK_KEEP_BYTES) {
                sink = new ByteSink(SINK_BYTES);
            } else {
                sink.clear();
            }
        }
    }
}
