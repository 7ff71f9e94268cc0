package io.millrace.ingest.budget;

/** A run cannot be read on now. Its reader forgets it, and fetches it again when it has memory. */
public final class ShortOfMemoryException extends RuntimeException {
    public ShortOfMemoryException(long bytes) {
        super("no memory to unpack " + bytes + " bytes");
    }
}
