package io.millrace.storage.transfer;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * This node and a peer fail to authenticate each other: a certificate or the secret is wrong or missing. The configuration has to be
 * corrected; the client has logged that.
 */
public final class PeerAuthenticationException extends IOException {
    private static final long serialVersionUID = 1L;

    PeerAuthenticationException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
