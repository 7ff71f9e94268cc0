package io.millrace.values.allowance;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * As the cause of MEMORY_LIMIT_EXCEEDED (241), says that the data is at fault: it needs so much of the heap that waiting for other work to
 * end would not help.
 */
public final class OversizeException extends RuntimeException {
    /** The most that may be made of one message. Ingestion as a whole may have a little more. */
    public static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 3;
    private static final long serialVersionUID = 1L;

    private OversizeException(UserException cause) {
        super(cause);
    }

    public static UserException around(UserException e) {
        return new UserException(e.code(), String.valueOf(e.getMessage()), new OversizeException(e));
    }

    /**
     * Call it when all that the failed work has made is garbage.
     *
     * @throws OutOfMemoryError the argument, if the heap is short without that work too
     */
    public static UserException of(OutOfMemoryError e) {
        if (!HeapRoom.isThereFor(MAX_BYTES)) {
            throw e;
        }
        return around(new UserException(ErrorCode.MEMORY_LIMIT_EXCEEDED,
                "Memory limit exceeded: the data needs more than the heap has: " + e.getMessage(), e));
    }

    public static boolean isCauseOf(Throwable error) {
        return Stream.iterate(error, Objects::nonNull, Throwable::getCause)
                .anyMatch(OversizeException.class::isInstance);
    }
}
