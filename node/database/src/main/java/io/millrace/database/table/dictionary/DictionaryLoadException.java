package io.millrace.database.table.dictionary;

import io.millrace.values.error.UserException;
import java.util.Objects;
import java.util.stream.Stream;

/** As the cause of an error, says that a dictionary's source is at fault, and not the row that was looked up. */
public final class DictionaryLoadException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private DictionaryLoadException(UserException cause) {
        super(cause);
    }

    static UserException around(UserException e, String dictionary, DictionarySource source) {
        return new UserException(e.code(), e.getMessage() + ": while loading dictionary "
                + dictionary + " (" + source.text() + ")", new DictionaryLoadException(e));
    }

    public static boolean isCauseOf(Throwable error) {
        return Stream.iterate(error, Objects::nonNull, Throwable::getCause)
                .anyMatch(DictionaryLoadException.class::isInstance);
    }
}
