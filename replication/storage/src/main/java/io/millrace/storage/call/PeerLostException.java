package io.millrace.storage.call;

import org.jspecify.annotations.Nullable;

/** A call ended without an answer. The other side may have acted on what it was sent, so the caller decides whether to try again. */
public final class PeerLostException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public PeerLostException(String message) {
        super(message);
    }

    public PeerLostException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
