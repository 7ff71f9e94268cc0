package io.millrace.coordination.table;

import java.util.Set;

/**
 * What a job (POPULATE, REBUILD or REPROCESS) is doing in the log of one table, as its {@link JobCursor} there records. The job reads the
 * log in rounds. Each round takes the parts whose block numbers lie above those of the earlier rounds, up to the end that the log had when
 * the round began.
 */
public sealed interface CursorPhase {
    /** This number is below all block numbers. A job that has read nothing of a table yet starts from it. */
    long NO_BLOCK = -1;

    /**
     * The job has begun a round, which is one pass over the table's parts that it has not read yet, and is about to read the log's last
     * index as the end of that round. Until then no parts above {@code doneUpTo} may be merged, so that no part comes to span that end.
     *
     * @param doneUpTo the last block number of the earlier rounds
     */
    record Opening(long doneUpTo) implements CursorPhase {}

    /**
     * The job is in a round, one pass over the table's unread parts: those with block numbers above {@code doneUpTo}, up to and including
     * {@code upTo}.
     *
     * @param next the first granule that is not read yet
     * @param freeze the id of the freeze by which the job kept new rows out of the table when {@code upTo} was read; empty if there was
     *     none
     */
    record Reading(long doneUpTo, long upTo, JobCursor.Place next, String freeze) implements CursorPhase {
        public Reading {
            if (doneUpTo >= upTo) {
                throw new IllegalArgumentException("doneUpTo=" + doneUpTo + " upTo=" + upTo);
            }
        }

        /** Whether this is the job's first pass over the table's parts, so that it has read none of them before. */
        public boolean isFirst() {
            return doneUpTo == NO_BLOCK;
        }
    }

    /**
     * The job has read all parts up to the block number {@code doneUpTo}, and has not begun another round, a pass over newer parts.
     *
     * @param freeze the id of the freeze by which the job kept new rows out during the last round, or empty. While the log still has this
     *     freeze, the job has read all its rows
     */
    record BetweenRounds(long doneUpTo, String freeze) implements CursorPhase {}

    /**
     * The log belongs to a table in which REPROCESS is replacing the parts up to the block number {@code upTo} by recomputed ones. Until
     * that is done, the old parts must keep their ids, so they are not merged or dropped, and not even repaired if they are lost.
     */
    record Sealed(long upTo) implements CursorPhase {}

    /**
     * The log belongs to a table that REBUILD TABLE has made, or to the former table that it has replaced. Both get every insert, so that
     * the rebuild can be rolled back. This phase holds up no merge, but keeps out all changes of rows other than inserts.
     */
    record DualWrite() implements CursorPhase {}

    /**
     * The log belongs to the former table that a REBUILD TABLE has replaced, and that table has missed rows of a later insert. So the
     * rebuild must not be rolled back any more.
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
