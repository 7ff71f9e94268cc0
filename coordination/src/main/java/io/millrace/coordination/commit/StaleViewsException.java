package io.millrace.coordination.commit;

/**
 * A block was not committed, because its rows have not gone through a view that must get them. The caller plans the insert again with the
 * newest catalog.
 */
public final class StaleViewsException extends StaleBlockException {
    private static final long serialVersionUID = 1L;

    public StaleViewsException(String message) {
        super(message);
    }
}
