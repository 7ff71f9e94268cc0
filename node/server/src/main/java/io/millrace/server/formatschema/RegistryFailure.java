package io.millrace.server.formatschema;

import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.UnknownSchemaException;

/** A request to a registry gave no usable answer. The message has no password. */
final class RegistryFailure extends Exception {
    private static final long serialVersionUID = 1L;

    enum Kind {
        /** The registry is unreachable; worth another try at once. */
        AWAY,
        /** A retry will not help until the configuration or the rights change. */
        REFUSED,
        /** The registry works, and says that it has no such schema. */
        UNKNOWN_SCHEMA
    }

    private final Kind kind;
    private final int status;

    RegistryFailure(Kind kind, String message) {
        this(kind, 0, message);
    }

    RegistryFailure(Kind kind, int status, String message) {
        super(message);
        this.kind = kind;
        this.status = status;
    }

    /** Whether the answer was about this path or its parameters, so that another way to ask may work. */
    boolean isAboutPath() {
        return status == 400 || status == 403 || status == 404 || status == 405 || status == 422;
    }

    /** Of HTTP; 0 without an answer. */
    int status() {
        return status;
    }

    Kind kind() {
        return kind;
    }

    /**
     * Only an unknown schema is the fault of the message.
     *
     * @param ageNs how long ago the registry was asked
     */
    RuntimeException forDecoder(long ageNs) {
        String why = String.valueOf(getMessage());
        return kind == Kind.UNKNOWN_SCHEMA
                ? new UserException(ErrorCode.INCORRECT_DATA, why, new UnknownSchemaException(why, ageNs))
                : new DecoderUnavailableException(why, null);
    }
}
