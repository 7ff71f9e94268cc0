package io.millrace.folders.file;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/** Something in a file that must be mended before anything is applied. */
public record Mistake(Place place, UserException error) {
    public static Mistake of(Place place, ErrorCode code, String message) {
        return new Mistake(place, new UserException(code, message));
    }
}
