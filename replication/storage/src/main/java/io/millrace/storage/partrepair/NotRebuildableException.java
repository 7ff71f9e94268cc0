package io.millrace.storage.partrepair;

/** Kafka cannot give the rows of a part, and waiting will not change that. */
public final class NotRebuildableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NotRebuildableException(String message) {
        super(message);
    }

    public NotRebuildableException(String message, Throwable cause) {
        super(message, cause);
    }
}
