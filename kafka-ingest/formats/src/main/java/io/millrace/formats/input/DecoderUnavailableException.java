package io.millrace.formats.input;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import org.jspecify.annotations.Nullable;

/**
 * A retriable failure: something that a format needs, such as a schema registry, cannot be reached. This says nothing about the message, so
 * it is no {@link UserException} and no error mode applies to it. The same bytes are decoded again later.
 *
 * <p>A format throws it instead of waiting, because its thread also reads other topic partitions.
 */
public final class DecoderUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final @Nullable UserException ofStatement;
    private final boolean isRoutine;

    /** @param message what is missing and why; users see it */
    public DecoderUnavailableException(String message, @Nullable Throwable cause) {
        this(message, cause, null, false);
    }

    private DecoderUnavailableException(String message, @Nullable Throwable cause,
            @Nullable UserException ofStatement, boolean isRoutine) {
        super(message, cause);
        this.isRoutine = isRoutine;
        this.ofStatement = ofStatement;
    }

    /** A schema or setting is wrong. A consumer waits until somebody fixes it; a statement fails with {@code cause} itself. */
    public static DecoderUnavailableException misconfigured(UserException cause) {
        return new DecoderUnavailableException(String.valueOf(cause.getMessage()), cause, cause, false);
    }

    /** For a wait that is part of the work, and ends by itself. */
    public static DecoderUnavailableException routine(String message) {
        return new DecoderUnavailableException(message, null, null, true);
    }

    public boolean isRoutine() {
        return isRoutine;
    }

    /** The error of a statement, which cannot wait. {@code what} names the data. */
    public UserException toUser(String what) {
        if (ofStatement != null) {
            return ofStatement;
        }
        return new UserException(ErrorCode.NETWORK_ERROR,
                "Cannot decode " + what + " now: " + getMessage() + ". Try again later", this);
    }
}
