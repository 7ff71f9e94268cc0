package io.millrace.server.wire;

import java.util.concurrent.CancellationException;

/** The client cannot get the answer: the connection is closed, or was not read for too long. */
public final class ClientGoneException extends CancellationException {
    private static final long serialVersionUID = 1L;

    public ClientGoneException(String message) {
        super(message);
    }
}
