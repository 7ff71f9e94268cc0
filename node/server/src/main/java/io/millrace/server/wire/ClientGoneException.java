package io.millrace.server.wire;

/** Nobody is there to take the answer: the connection is closed, or was not read for too long. */
public final class ClientGoneException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ClientGoneException(String message) {
        super(message);
    }
}
