package io.millrace.server.schema;

import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/** A request to a registry gave no usable answer. The message has no password. */
final class RegistryFailure extends Exception {
    private static final long serialVersionUID = 1L;

    enum Kind {
        /** Worth another try at once. */
        AWAY,
        /** Somebody must change something first. */
        REFUSED,
        /** The registry works, and says that it has no such schema. */
        UNKNOWN_SCHEMA
    }

    private final Kind kind;

    RegistryFailure(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    Kind kind() {
        return kind;
    }

    /** Only an unknown schema is the fault of the message. */
    RuntimeException forDecoder() {
        String why = String.valueOf(getMessage());
        return kind == Kind.UNKNOWN_SCHEMA ? new UserException(ErrorCode.INCORRECT_DATA, why)
                : new DecoderUnavailableException(why, null);
    }
}
