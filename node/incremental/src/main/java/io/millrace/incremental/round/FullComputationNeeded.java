package io.millrace.incremental.round;

/** Ends the attempt to update the result from the changed rows. The round then runs the whole query. The message says why, for the user. */
final class FullComputationNeeded extends RuntimeException {

    private static final long serialVersionUID = 1L;

    FullComputationNeeded(String reason) {
        super(reason);
    }
}
