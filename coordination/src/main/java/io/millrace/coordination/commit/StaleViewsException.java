package io.millrace.coordination.commit;

/** A block has not gone through a view that must get its rows. Plan it again, with the newest catalog. */
public final class StaleViewsException extends StaleBlockException {
    private static final long serialVersionUID = 1L;

    public StaleViewsException(String message) {
        super(message);
    }
}
