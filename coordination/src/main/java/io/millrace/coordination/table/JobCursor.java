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
 * How far a job has read the parts of one log. The cursor is kept in the log's head, so every merge and drop sees which parts it must leave
 * alone. A method that moves the cursor throws {@link IllegalStateException} if the phase does not allow that move.
 *
 * @param isNearEnd whether a round was short since the job last froze the log. The next round will then be short too, so inserts can be made
 *     to wait for it
 * @param report is only shown to users, and no decision depends on it
 */
public record JobCursor(String job, CursorPhase phase, boolean isNearEnd, Report report) {
    static final StoredAs<JobCursor, StoredCursor> STORED_AS = new StoredAs<>(JobCursor.class, StoredCursor.class,
            StoredCursor::of, StoredCursor::decoded);

    /** Names a granule of a part. A round reads its parts in the order of their first block numbers, and then of their table partitions. */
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
     * @param totalRows the rows that are read already, plus those that are left of the present round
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
     * The block numbers above {@code above}, up to and including {@code upTo}, whose parts must stay as they are. If both are equal, there is
     * no such number, but no merge may join parts from below and above that boundary.
     */
    public record HeldBlocks(long above, long upTo) {}

    /** Returns the cursor of a job that is about to read a log from its beginning. */
    public static JobCursor start(String job, String node) {
        return new JobCursor(job, new Opening(CursorPhase.NO_BLOCK), false, Report.NONE.waiting(node, ""));
    }

    /** Returns the cursor that a rebuilt table and its former table have after the cutover. */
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

    /** Whether a part that begins at this block may be repaired or given up, either of which ends the id that a sealed job counts on. */
    public boolean allowsRepair(long minBlock) {
        return !(phase instanceof Sealed(long upTo) && minBlock <= upTo);
    }

    /** Whether only inserts may change the rows of the log, because the cursor keeps a rebuilt table and its former table equal. */
    public boolean allowsOnlyInserts() {
        return phase instanceof DualWrite || phase instanceof RollbackLost;
    }

    /** Whether both cursors would read the same rows next. A batch may be committed only while the stored cursor is where its reader's was. */
    public boolean isAtPlaceOf(JobCursor other) {
        return phase.equals(other.phase);
    }

    /** Begins a round, whose end {@link #boundRound} sets later. */
    public JobCursor openRound() {
        return become(new Opening(phaseAs(BetweenRounds.class).doneUpTo()), isNearEnd);
    }

    /**
     * Records a round that had nothing to read, and so counts as short.
     *
     * @param freeze the job's freeze of the log at that time, or empty
     */
    public JobCursor skipRound(String freeze) {
        return become(new BetweenRounds(phaseAs(BetweenRounds.class).doneUpTo(), freeze), true);
    }

    /**
     * Sets the end of the open round. A round without blocks is over at once.
     *
     * @param end the index of the log's last entry
     * @param freeze the job's freeze of the log before that index was read, or empty
     */
    public JobCursor boundRound(long end, String freeze) {
        long doneUpTo = phaseAs(Opening.class).doneUpTo();
        return become(end > doneUpTo ? new Reading(doneUpTo, end, Place.FIRST, freeze)
                : new BetweenRounds(doneUpTo, freeze), isNearEnd);
    }

    /** Returns the round that the job is reading. */
    public Reading round() {
        return phaseAs(Reading.class);
    }

    /** Moves the cursor within its round. */
    public JobCursor at(Place next) {
        return become(new Reading(round().doneUpTo(), round().upTo(), next, round().freeze()), isNearEnd);
    }

    /** Records that the last rows of the round are read. */
    public JobCursor endRound(boolean wasShort) {
        return become(new BetweenRounds(round().upTo(), round().freeze()), isNearEnd || wasShort);
    }

    /** Records that REPROCESS begins to replace the parts up to this cursor. */
    public JobCursor seal() {
        return become(new Sealed(phaseAs(BetweenRounds.class).doneUpTo()), false);
    }

    /** Records that the former table with this cursor has missed rows. */
    public JobCursor loseRollback(String reason) {
        return become(new RollbackLost(reason), false);
    }

    /** Returns a cursor that needs another short round before the log is frozen. */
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
