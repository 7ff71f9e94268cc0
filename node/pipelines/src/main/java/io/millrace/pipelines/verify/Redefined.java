package io.millrace.pipelines.verify;

/** The mirror or its source has got other columns, or the mirror has followed a TRUNCATE or a snapshot. The verification begins again. */
final class Redefined extends RuntimeException {

    private static final long serialVersionUID = 1L;

    Redefined() {
        super(null, null, false, false);
    }
}
