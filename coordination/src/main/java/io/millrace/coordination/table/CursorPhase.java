package io.millrace.coordination.table;

import java.util.Set;

/**
 * What a job is doing in the log that has its {@link JobCursor}. The job reads the log in rounds. Each round takes the parts whose block
 * numbers lie above those of the earlier rounds, up to the end that the log had when the round began.
 */
public sealed interface CursorPhase {
    /** This number is below all block numbers. It is where the first round begins. */
    long NO_BLOCK = -1;

    /**
     * A round has begun, and the job is about to read where the log ends. Until then no parts above {@code doneUpTo} may be merged, so that
     * no part comes to span that end.
     *
     * @param doneUpTo the last block number of the earlier rounds
     */
    record Opening(long doneUpTo) implements CursorPhase {}

    /**
     * The job is reading the parts with block numbers above {@code doneUpTo}, up to and including {@code upTo}.
     *
     * @param next the first granule that is not read yet
     * @param freeze the job's freeze, if the log was frozen before the end of this round was read; otherwise empty
     */
    record Reading(long doneUpTo, long upTo, JobCursor.Place next, String freeze) implements CursorPhase {
        public Reading {
            if (doneUpTo >= upTo) {
                throw new IllegalArgumentException("doneUpTo=" + doneUpTo + " upTo=" + upTo);
            }
        }

        /** Whether no earlier round has read any block. */
        public boolean isFirst() {
            return doneUpTo == NO_BLOCK;
        }
    }

    /**
     * The job has read all parts up to {@code doneUpTo}, and has not begun another round.
     *
     * @param freeze the freeze of the last round. While the log still has this freeze, the job has read all rows of the log
     */
    record BetweenRounds(long doneUpTo, String freeze) implements CursorPhase {}

    /**
     * The log belongs to a target of REPROCESS, which is replacing the parts up to {@code upTo}. Until that is done, these parts keep their
     * ids, so they are not even repaired.
     */
    record Sealed(long upTo) implements CursorPhase {}

    /**
     * The log belongs to a rebuilt table or to its former table, and both get every insert, so that the rebuild can be rolled back. This
     * phase holds up no merge, but keeps out all changes of rows other than inserts.
     */
    record DualWrite() implements CursorPhase {}

    /**
     * The log belongs to a former table that has missed rows of an insert, so the rebuild must not be rolled back any more.
     *
     * @param reason tells the user why the rows were missed; it is never empty
     */
    record RollbackLost(String reason) implements CursorPhase {
        public RollbackLost {
            if (reason.isEmpty()) {
                throw new IllegalArgumentException("without a reason, the stored cursor would allow the rollback");
            }
        }
    }

    /** Returns the phases that a cursor may have next. A new cursor is either {@link Opening} or {@link DualWrite}. */
    default Set<Class<? extends CursorPhase>> successors() {
        return switch (this) {
            case Opening _ -> Set.of(Reading.class, BetweenRounds.class); // the log may be empty
            case Reading _ -> Set.of(Reading.class, BetweenRounds.class);
            case BetweenRounds _ -> Set.of(Opening.class, BetweenRounds.class, Sealed.class);
            case DualWrite _ -> Set.of(RollbackLost.class);
            case Sealed _,RollbackLost _ -> Set.of();
        };
    }
}
