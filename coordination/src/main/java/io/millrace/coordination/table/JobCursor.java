package io.millrace.coordination.table;

import io.millrace.coordination.codec.StoredAs;
import io.millrace.coordination.table.CursorPhase.BetweenRounds;
import io.millrace.coordination.table.CursorPhase.DualWrite;
import io.millrace.coordination.table.CursorPhase.Opening;
import io.millrace.coordination.table.CursorPhase.Reading;
import io.millrace.coordination.table.CursorPhase.RollbackLost;
import io.millrace.coordination.table.CursorPhase.Sealed;
import java.util.Comparator;
import java.util.Optional;

/**
 * How far a job (POPULATE, REBUILD or REPROCESS) has read the parts of one table's log. The job reads in rounds, each a pass over the parts
 * that came since the last one. The cursor is kept in the log's head znode, so every merge and drop sees which parts it must leave alone. A
 * method that moves the cursor throws {@link IllegalStateException} if the phase does not allow that move.
 *
 * @param isNearEnd whether the job has nearly caught up with the inserts, because it has finished a round quickly. Only then may it make
 *     inserts wait for its last round. Doing so clears the flag, and so does the comparison of a rebuild
 * @param report the progress that users see. Its count of written rows also tells a failed POPULATE whether it has rows to take back. No
 *     decision depends on its texts
 */
public record JobCursor(String job, CursorPhase phase, boolean isNearEnd, Report report) {
    static final StoredAs<JobCursor, StoredCursor> STORED_AS = new StoredAs<>(JobCursor.class, StoredCursor.class,
            StoredCursor::of, StoredCursor::decoded);

    /**
     * The position from which a job goes on reading a table: a granule (a fixed-size run of rows) of the part with this first block number
     * and table partition. The job reads parts in the order of their first block numbers, and then of their table partitions.
     */
    public record Place(long minBlock, String partition, int granule) implements Comparable<Place> {
        public static final Place FIRST = new Place(CursorPhase.NO_BLOCK, "", 0);

        private static final Comparator<Place> ORDER = Comparator.comparingLong(Place::minBlock)
                .thenComparing(Place::partition)
                .thenComparingInt(Place::granule);

        @Override
        public int compareTo(Place other) {
            return ORDER.compare(this, other);
        }
    }

    /**
     * The progress of a job, as {@code system.jobs} shows it.
     *
     * @param node the node that wrote the report
     * @param totalRows the rows that are read already, plus the unread ones of the parts or offsets that the job has taken on so far
     * @param waitsFor why the job does not go on; empty while it does
     */
    public record Report(String node, long readRows, long totalRows, long writtenRows, long writtenBytes,
            String waitsFor) {
        public static final Report NONE = new Report("", 0, 0, 0, 0, "");

        /** Returns the progress of the job in two logs together. */
        public Report plus(Report other) {
            return new Report(both(node, other.node, ", "), readRows + other.readRows, totalRows + other.totalRows,
                    writtenRows + other.writtenRows, writtenBytes + other.writtenBytes,
                    both(waitsFor, other.waitsFor, "; "));
        }

        public Report waiting(String onNode, String reason) {
            return new Report(onNode, readRows, totalRows, writtenRows, writtenBytes, reason);
        }

        private static String both(String one, String other, String between) {
            return one.isEmpty() || other.isEmpty() ? one + other : one + between + other;
        }
    }

    /**
     * The block numbers above {@code above}, up to and including {@code upTo}, whose parts a job needs to stay as they are. If both are
     * equal, there is no such number, but no merge may join parts from below and above that boundary.
     */
    public record HeldBlocks(long above, long upTo) {}

    /** Returns the cursor of a job that is about to read a log from its beginning. */
    public static JobCursor start(String job, String node) {
        return new JobCursor(job, new Opening(CursorPhase.NO_BLOCK), false, Report.NONE.waiting(node, ""));
    }

    /**
     * Returns the cursor that marks both tables of a REBUILD TABLE once the new one has replaced the old. Both then get every insert, so
     * that the rebuild can be rolled back.
     */
    public static JobCursor dualWrite(String job) {
        return new JobCursor(job, new DualWrite(), false, Report.NONE);
    }

    /** Returns the blocks that this cursor keeps from being merged or dropped. The result is empty if the job reads nothing any more. */
    public Optional<HeldBlocks> heldBlocks() {
        return switch (phase) {
            case Opening(long doneUpTo) -> Optional.of(new HeldBlocks(doneUpTo, Long.MAX_VALUE));
            case Reading round -> Optional.of(new HeldBlocks(round.doneUpTo(), round.upTo()));
            case BetweenRounds last -> Optional.of(new HeldBlocks(last.doneUpTo(), last.doneUpTo()));
            case Sealed(long upTo) -> Optional.of(new HeldBlocks(CursorPhase.NO_BLOCK, upTo));
            case DualWrite _,RollbackLost _ -> Optional.empty();
        };
    }

    /** Whether the parts of these blocks may be replaced: the job has read all of them, or will read all of them in a later round. */
    public boolean allowsMerge(long minBlock, long maxBlock) {
        return heldBlocks().map(held -> maxBlock <= held.above() || minBlock > held.upTo()).orElse(true);
    }

    /** Whether a part that ends at this block may be dropped, because the job no longer needs to read it. */
    public boolean allowsDrop(long maxBlock) {
        return heldBlocks().map(held -> maxBlock <= held.above()).orElse(true);
    }

    /**
     * Whether a lost part that begins at this block number may be made again or given up. Either retires the part's id, so both are
     * forbidden while a REPROCESS is replacing that part and counts on the id.
     */
    public boolean allowsRepair(long minBlock) {
        return !(phase instanceof Sealed(long upTo) && minBlock <= upTo);
    }

    /**
     * Whether only inserts may change the rows of the log, because a rebuilt table and the table that it has replaced must stay equal for a
     * rollback.
     */
    public boolean allowsOnlyInserts() {
        return phase instanceof DualWrite || phase instanceof RollbackLost;
    }

    /**
     * Whether both cursors would read the same rows next. A job commits the rows that it has read only if the cursor in ZooKeeper is still
     * where the reading began, so that no rows are written twice.
     */
    public boolean isAtPlaceOf(JobCursor other) {
        return phase.equals(other.phase);
    }

    /**
     * Returns the cursor at the start of a new round, a pass over the parts that the job has not read yet. Those parts are not merged until
     * {@link #boundRound} has set the round's end.
     */
    public JobCursor openRound() {
        return become(new Opening(phaseAs(BetweenRounds.class).doneUpTo()), isNearEnd);
    }

    /**
     * Returns the cursor after the job has looked for new parts and found none. That sets {@link #isNearEnd}: the job has caught up, and
     * may make inserts wait while it finishes.
     *
     * @param freeze the id of the freeze by which the job kept new rows out of the log at that time; empty if there was none
     */
    public JobCursor skipRound(String freeze) {
        return become(new BetweenRounds(phaseAs(BetweenRounds.class).doneUpTo(), freeze), true);
    }

    /**
     * Returns the cursor with an end for the round, the pass over unread parts, that the job has just begun. If there are no new block
     * numbers up to that end, the round is over at once.
     *
     * @param end the index of the log's last entry
     * @param freeze the id of the freeze by which the job kept new rows out of the log before that index was read; empty if there was none
     */
    public JobCursor boundRound(long end, String freeze) {
        long doneUpTo = phaseAs(Opening.class).doneUpTo();
        return become(end > doneUpTo ? new Reading(doneUpTo, end, Place.FIRST, freeze)
                : new BetweenRounds(doneUpTo, freeze), isNearEnd);
    }

    /** Returns the range of parts that the job is reading, with its position in them. Throws if the job is in another phase. */
    public Reading round() {
        return phaseAs(Reading.class);
    }

    /** Returns the cursor with another position to read next, within the same range of parts. */
    public JobCursor at(Place next) {
        return become(new Reading(round().doneUpTo(), round().upTo(), next, round().freeze()), isNearEnd);
    }

    /**
     * Returns the cursor after the job has read the last rows of a round, which is one pass over the table's unread parts.
     *
     * @param wasShort whether the round took so little time that inserts could wait for another like it. That sets {@link #isNearEnd}
     */
    public JobCursor endRound(boolean wasShort) {
        return become(new BetweenRounds(round().upTo(), round().freeze()), isNearEnd || wasShort);
    }

    /** Records that REPROCESS begins to replace the parts up to this cursor. */
    public JobCursor seal() {
        return become(new Sealed(phaseAs(BetweenRounds.class).doneUpTo()), false);
    }

    /** Returns the cursor which says that the table replaced by a rebuild has missed inserted rows, so that a rollback is refused. */
    public JobCursor loseRollback(String reason) {
        return become(new RollbackLost(reason), false);
    }

    /**
     * Returns the cursor with {@link #isNearEnd} cleared. The job must then catch up again, by one quick pass over the new parts, before it
     * may make inserts wait.
     */
    public JobCursor notNearEnd() {
        return new JobCursor(job, phase, false, report);
    }

    public JobCursor with(Report newer) {
        return new JobCursor(job, phase, isNearEnd, newer);
    }

    private <P extends CursorPhase> P phaseAs(Class<P> expected) {
        if (!expected.isInstance(phase)) {
            throw new IllegalStateException(
                    "job=" + job + " expected=" + expected.getSimpleName() + " actual=" + phase);
        }
        return expected.cast(phase);
    }

    private JobCursor become(CursorPhase next, boolean isNowNearEnd) {
        if (!phase.successors().contains(next.getClass())) {
            throw new IllegalStateException("the cursor of job " + job + " cannot go from " + phase + " to " + next);
        }
        return new JobCursor(job, next, isNowNearEnd, report);
    }
}
