package io.millrace.jmh.workload;

import io.millrace.deploy.events.EventSource;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.input.RowDecoder;
import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.formats.output.OutputFormats;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import org.jspecify.annotations.Nullable;

/** The JSON events in another format, which must not be longer. Fastest when asked in order. Any thread. */
final class ConvertedEvents implements EventSource {
    private static final int BATCH = 4096;

    private final EventSource json;
    private final RowDecoder decoder;
    private final BlockEncoder encoder;
    private final BlockBuilder builder;
    private final ByteSink out = new ByteSink(1024);
    private @Nullable Block batch;
    private long batchNumber;

    ConvertedEvents(EncodedEvents events) {
        Schema schema = events.workload().schema();
        this.json = events.workload().events();
        this.decoder = InputFormats.decoder(EncodedEvents.JSON, schema, events.formatSettings());
        this.encoder = OutputFormats.encoder(events.format(), schema, events.formatSettings());
        this.builder = new BlockBuilder(schema, BATCH);
    }

    @Override
    public int maxBytes() {
        return json.maxBytes();
    }

    @Override
    public synchronized int write(long index, byte[] into, int at) {
        if (batch == null || batchNumber != index / BATCH) {
            batchNumber = index / BATCH;
            byte[] text = Messages.of(json, batchNumber * BATCH, BATCH).bytes();
            builder.clear();
            decoder.decode(text, 0, text.length, builder);
            batch = builder.build();
        }
        int row = (int) (index % BATCH);
        out.clear();
        encoder.begin(out);
        encoder.write(batch.slice(row, row + 1), out);
        encoder.end(OutputStatistics.NONE, out);
        System.arraycopy(out.array(), 0, into, at, out.length());
        return at + out.length();
    }
}
