package io.millrace.coordination.commit;

import io.millrace.coordination.failure.RetriableException;

/** A block was not committed, and its parts never can be. Close them, and route and prepare the rows again. */
public sealed class StaleBlockException extends RetriableException permits StaleViewsException {
    private static final long serialVersionUID = 1L;

    public StaleBlockException(String message) {
        super(message);
    }
}
