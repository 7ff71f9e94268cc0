package io.millrace.ingest.block;

import io.millrace.values.error.UserException;
import java.util.List;

/**
 * A message that could not be parsed, or that a view failed on.
 *
 * @param viewPath the views from the Kafka table to the one that failed; empty if the message could not be parsed
 */
public record Rejection(KeptMessage message, List<String> viewPath, String error, ErrorPolicy policy) {
    private static final int MAX_ERROR_CHARS = 2000;

    public Rejection {
        viewPath = List.copyOf(viewPath);
        if (error.length() > MAX_ERROR_CHARS) { // keep the end too, which says where the message is
            error = error.substring(0, MAX_ERROR_CHARS / 2) + "…"
                    + error.substring(error.length() - MAX_ERROR_CHARS / 2 + 1);
        }
    }

    public static Rejection of(KeptMessage message, List<String> viewPath, UserException cause, ErrorPolicy policy) {
        String place = (viewPath.isEmpty() ? ": while parsing " : ": for ") + message;
        return new Rejection(message, viewPath, new UserException(cause.code(), cause.getMessage() + place).describe(),
                policy);
    }
}
