package io.millrace.database.table.definition;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.StreamDecoder;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The blocks in a stream of bytes, decoded as they come. Owned by one thread, which closes the stream. */
public final class DecodedData {
    private static final int CHUNK_BYTES = 64 << 10;

    private final StreamDecoder decoder;
    private final InputStream data;
    private final Runnable checkRunning;
    private final Function<IOException, UserException> unreadable;
    private final byte[] chunk = new byte[CHUNK_BYTES];
    private boolean hasEnded;

    /** @param unreadable turns a failure into a message for the user */
    public DecodedData(StreamDecoder decoder, InputStream data, Runnable checkRunning,
            Function<IOException, UserException> unreadable) {
        this.decoder = decoder;
        this.data = data;
        this.checkRunning = checkRunning;
        this.unreadable = unreadable;
    }

    /** Null at the end. */
    public @Nullable BlockBuilder next() {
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
            throw unreadable.apply(e);
        }
    }
}
