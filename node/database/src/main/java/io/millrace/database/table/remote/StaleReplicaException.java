package io.millrace.database.table.remote;

/** Ends a fragment whose replica lacks rows, on its way out of the planner. */
final class StaleReplicaException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long missingRows;

    StaleReplicaException(FragmentReply.Stale stale) {
        super(stale.reason());
        this.missingRows = stale.missingRows();
    }

    FragmentReply.Stale reply() {
        return new FragmentReply.Stale(String.valueOf(getMessage()), missingRows);
    }
}
