package io.millrace.client.admin;

import org.jspecify.annotations.Nullable;

/** A call that gave no answer to its question. The message is for people, and says what to check. */
public final class AdminCallException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Kind kind;

    /** Why the call failed. */
    public enum Kind {
        /** The node refused the request. */
        REFUSED(AdminCli.REFUSED),
        /** No node was reached, or it did not answer in time. */
        UNREACHABLE(AdminCli.UNREACHABLE);

        final int exitStatus;

        Kind(int exitStatus) {
            this.exitStatus = exitStatus;
        }
    }

    AdminCallException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    /** For a node that is known to be unreachable before any call is made. */
    public static AdminCallException unreachable(String message) {
        return new AdminCallException(Kind.UNREACHABLE, message, null);
    }

    public Kind kind() {
        return kind;
    }
}
