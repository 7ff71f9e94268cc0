package io.millrace.pipelines.verify;

/** Ends a verification without a verdict on the rest of its table. The message is a sentence for the user. */
final class Undecided extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final boolean isWarning;

    private Undecided(String reason, boolean isWarning) {
        super(reason, null, false, false);
        this.isWarning = isWarning;
    }

    static Undecided because(String reason) {
        return new Undecided(reason, false);
    }

    /** For a reason that somebody should remove. */
    static Undecided warning(String reason) {
        return new Undecided(reason, true);
    }

    boolean isWarning() {
        return isWarning;
    }
}
