package io.millrace.pipelines.verify;

/** The source's rows for some keys take too much memory, so fewer must be looked up at a time. */
final class RowsTooLarge extends RuntimeException {

    private static final long serialVersionUID = 1L;

    RowsTooLarge() {
        super(null, null, false, false);
    }
}
