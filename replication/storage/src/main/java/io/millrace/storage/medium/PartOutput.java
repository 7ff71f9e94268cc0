package io.millrace.storage.medium;

import io.millrace.storage.part.ColumnCodec;
import io.millrace.storage.sst.SstSink;
import java.util.Map;

/** A part file being written. Owned by one thread; close it in any case. */
public interface PartOutput extends SstSink, AutoCloseable {
    /**
     * What was written.
     *
     * @param checksum as {@link io.millrace.storage.part.FileHash} prints it
     */
    record Finished(long sizeBytes, String checksum) {}

    /** Sets the compression by column id, before the first pair; other ids get LZ4. A medium that does not compress ignores it. */
    default void compressWith(Map<Integer, ColumnCodec> codecs) {}

    /** Ends the file; its bytes are durable when this returns. */
    Finished finish();

    /** The same for a caller that makes the bytes durable later. A medium may still do so at once. */
    default Finished finishUnsynced() {
        return finish();
    }

    @Override
    void close();
}
