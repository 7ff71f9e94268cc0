package io.millrace.coordination.table;

/**
 * A {@link JobCursor} in the form in which ZooKeeper has stored it since format level 8 (release 0.4). That format has no field for the
 * phase, and uses special values instead. No other class knows these values.
 */
record StoredCursor(String job, long doneUpTo, long upTo, JobCursor.Place next, String freeze, boolean isNear,
        JobCursor.Report report) {
    private static final long UNBOUNDED = Long.MAX_VALUE;
    /**
     * The value of the field {@code freeze} that stands for the phase {@link CursorPhase.Sealed}. Otherwise that field is empty or begins
     * with the id of a job, so the two cannot be confused.
     */
    private static final String SEALED = "sealed";

    static StoredCursor of(JobCursor cursor) {
        return switch (cursor.phase()) {
            case CursorPhase.Opening(long doneUpTo) -> of(cursor, doneUpTo, UNBOUNDED, "");
            case CursorPhase.Reading round -> new StoredCursor(cursor.job(), round.doneUpTo(), round.upTo(),
                    round.next(), round.freeze(), cursor.isNearEnd(), cursor.report());
            case CursorPhase.BetweenRounds(long doneUpTo, String freeze) -> of(cursor, doneUpTo, doneUpTo, freeze);
            case CursorPhase.Sealed(long upTo) -> of(cursor, CursorPhase.NO_BLOCK, upTo, SEALED);
            case CursorPhase.DualWrite _ -> ofDualWrite(cursor, "");
            case CursorPhase.RollbackLost(String reason) -> ofDualWrite(cursor, reason);
        };
    }

    private static StoredCursor of(JobCursor cursor, long doneUpTo, long upTo, String freeze) {
        return new StoredCursor(cursor.job(), doneUpTo, upTo, JobCursor.Place.FIRST, freeze, cursor.isNearEnd(),
                cursor.report());
    }

    /**
     * Returns the stored form of the cursor of a rebuild that keeps its old table for a rollback. In this form, any text in the report's
     * {@code waitsFor} means that the rollback is no longer possible. So the cursor's own report is not stored, whatever a node has put
     * into it.
     *
     * @param lossReason why the rollback is no longer possible; empty while it is
     */
    private static StoredCursor ofDualWrite(JobCursor cursor, String lossReason) {
        return new StoredCursor(cursor.job(), UNBOUNDED, UNBOUNDED, JobCursor.Place.FIRST, "", false,
                JobCursor.Report.NONE.waiting("", lossReason));
    }

    JobCursor decoded() {
        if (doneUpTo == UNBOUNDED) {
            return new JobCursor(job, report.waitsFor().isEmpty() ? new CursorPhase.DualWrite()
                    : new CursorPhase.RollbackLost(report.waitsFor()), false, JobCursor.Report.NONE);
        }
        return new JobCursor(job, phaseOfReading(), isNear, report);
    }

    private CursorPhase phaseOfReading() {
        if (freeze.equals(SEALED)) {
            return new CursorPhase.Sealed(upTo);
        }
        if (upTo == UNBOUNDED) {
            return new CursorPhase.Opening(doneUpTo);
        }
        return doneUpTo == upTo ? new CursorPhase.BetweenRounds(doneUpTo, freeze)
                : new CursorPhase.Reading(doneUpTo, upTo, next, freeze);
    }
}
