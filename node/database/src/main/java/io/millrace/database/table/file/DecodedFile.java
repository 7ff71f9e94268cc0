package io.millrace.database.table.file;

import io.millrace.database.table.definition.DecodedData;
import io.millrace.formats.compression.FileCompression;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.StreamDecoder;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.type.Schema;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The rows of one file, decoded as they are asked for. Owned by one thread. */
final class DecodedFile implements AutoCloseable {
    private static final long BLOCK_BYTES = 4 << 20;

    private final OpenedFile bytes;
    private final StreamDecoder decoder;
    private final QueryContext context;
    private final SpilledInput spill;
    private final DecodedData streamed;
    private final boolean readsInPlace;
    private boolean hasEnded;

    /** Takes ownership of the bytes, unless it throws. */
    DecodedFile(OpenedFile bytes, FileEncoding encoding, Schema schema, Supplier<BlockBuilder> blocks,
            QueryContext context) {
        this.bytes = bytes;
        this.context = context;
        this.spill = new SpilledInput(context);
        StreamDecoder.Limits most = StreamDecoder.Limits.DEFAULT;
        this.decoder = new StreamDecoder(encoding.format(), schema, encoding.settings(),
                new StreamDecoder.Limits(
                        Math.clamp(context.settings().get(QuerySettings.MAX_BLOCK_SIZE), 1, most.rowCount()),
                        BLOCK_BYTES, most.rowSizeBytes()),
                blocks, null);
        this.streamed = new DecodedData(decoder, bytes, context::checkRunning, bytes::undecodable);
        // Without temporary files, as in a view, a compressed one must fit into memory.
        this.readsInPlace = encoding.isColumnar()
                && (bytes.compression() == FileCompression.NONE || context.temporaryFiles().isPresent());
    }

    /** Null at the end. */
    @Nullable
    BlockBuilder next() {
        context.checkRunning();
        if (!readsInPlace) {
            return streamed.next();
        }
        if (!hasEnded) {
            decoder.finishWith(bytes.section(spill, context.allowance()));
            hasEnded = true;
        }
        return decoder.next();
    }

    @Override
    public void close() {
        try (bytes) {
            spill.close();
        }
    }
}
