package io.millrace.coordination.commit;

import io.millrace.coordination.failure.RetriableException;

/**
 * A block was not committed, because its parts were prepared for a table, an assignment of keys to shards, or a set of views that has
 * changed since. The parts can never be committed. The caller closes them, and routes and prepares the rows again.
 */
public sealed class StaleBlockException extends RetriableException permits StaleViewsException {
    private static final long serialVersionUID = 1L;

    public StaleBlockException(String message) {
        super(message);
    }
}
