package io.millrace.database.statement.insert;

import io.millrace.database.statement.SentStatement;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.StreamDecoder;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** The blocks in the data of an INSERT, decoded as they come. Owned by the statement's thread. */
final class DecodedData {
    private static final int CHUNK_BYTES = 64 << 10;

    private final StreamDecoder decoder;
    private final InputStream data;
    private final Runnable checkRunning;
    private final byte[] chunk = new byte[CHUNK_BYTES];
    private boolean hasEnded;

    DecodedData(StreamDecoder decoder, InputStream data, Runnable checkRunning) {
        this.decoder = decoder;
        this.data = data;
        this.checkRunning = checkRunning;
    }

    /** Null at the end. */
    @Nullable
    BlockBuilder next() {
        BlockBuilder full = decoder.next();
        while (full == null && !hasEnded) {
            checkRunning.run();
            readChunk();
            full = decoder.next();
        }
        return full;
    }

    private void readChunk() {
        try {
            int length = data.read(chunk);
            hasEnded = length < 0;
            if (hasEnded) {
                decoder.finish();
            } else {
                decoder.feed(chunk, 0, length);
            }
        } catch (IOException e) {
            throw SentStatement.unreadable(e);
        }
    }
}
