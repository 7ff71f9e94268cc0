package io.millrace.storage.transfer;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * This node and a peer do not believe each other to be of one cluster: a certificate or the secret is wrong or missing. The
 * configuration has to be corrected; the client has said so in the log.
 */
public final class PeerAuthenticationException extends IOException {
    private static final long serialVersionUID = 1L;

    PeerAuthenticationException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
