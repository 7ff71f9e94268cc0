package io.millrace.storage.partrepair;

/** Kafka cannot give the rows of a part, and waiting will not change that. */
public final class NotReplayableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NotReplayableException(String message) {
        super(message);
    }

    public NotReplayableException(String message, Throwable cause) {
        super(message, cause);
    }
}
