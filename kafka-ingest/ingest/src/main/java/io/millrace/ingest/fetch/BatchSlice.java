package io.millrace.ingest.fetch;

/** Whole record batches that were split off the front of a run. */
public interface BatchSlice extends MessageRun {
    /** As the broker sent them. */
    int sizeBytes();

    /** At least as many as there are messages to come. */
    long recordsAhead();

    /**
     * The same messages for another thread, which unpacks them into memory of its own. Call it before the first message is asked for.
     *
     * @param mostUnpackedBytes a batch that needs more makes the copy throw a {@link ShortOfMemoryException}
     */
    MessageRun copy(long mostUnpackedBytes);
}
