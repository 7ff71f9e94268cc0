package io.millrace.storage.medium;

/** A part's file being received. Owned by one thread; close it. Received bytes stay for the next try until the store restarts. */
public interface IncomingFile extends AutoCloseable {
    /** The bytes received so far, which is the offset of the next ones. */
    long sizeBytes();

    /** @throws io.millrace.coordination.failure.RetriableException when the disk is full or fails; some of it may be here */
    void append(byte[] bytes, int from, int count);

    /** Makes durable what was appended. */
    void force();

    @Override
    void close();
}
