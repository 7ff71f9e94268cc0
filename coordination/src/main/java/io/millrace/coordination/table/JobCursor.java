package io.millrace.coordination.table;

import java.util.Comparator;

/**
 * How far a job has read the parts of one log. It reads in rounds, each of the parts with block numbers in {@code (doneUpTo, upTo]}.
 *
 * @param upTo   {@link #OPEN} while the job looks for the end of the log
 * @param next   where the round goes on
 * @param freeze the job's freeze, if the log had one before the end of this round was read; else empty
 * @param isNear a round was short since the job last froze the log
 */
public record JobCursor(String job, long doneUpTo, long upTo, Place next, String freeze, boolean isNear,
        Report report) {
    public static final long OPEN = Long.MAX_VALUE;
    /** Below all block numbers. */
    private static final long NOTHING = -1;
    /** No freeze has this name. */
    private static final String SEALED = "sealed";

    /** A granule of a part. Parts are read by their first block, then by table partition. */
    public record Place(long minBlock, String partition, int granule) implements Comparable<Place> {
        public static final Place FIRST = new Place(NOTHING, "", 0);

        private static final Comparator<Place> ORDER = Comparator.comparingLong(Place::minBlock)
                .thenComparing(Place::partition)
                .thenComparingInt(Place::granule);

        @Override
        public int compareTo(Place other) {
            return ORDER.compare(this, other);
        }
    }

    /**
     * For people.
     *
     * @param node      that wrote it
     * @param totalRows those that are read, and the rest of the round
     * @param waitsFor  why it does not go on; empty while it does
     */
    public record Report(String node, long readRows, long totalRows, long writtenRows, long writtenBytes,
            String waitsFor) {
        public static final Report NONE = new Report("", 0, 0, 0, 0, "");

        /** Of two logs together. */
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

    public JobCursor {
        if (doneUpTo > upTo) {
            throw new IllegalArgumentException("job=" + job + " doneUpTo=" + doneUpTo + " upTo=" + upTo);
        }
    }

    public static JobCursor start(String job, String node) {
        return new JobCursor(job, NOTHING, OPEN, Place.FIRST, "", false, Report.NONE.waiting(node, ""));
    }

    /** For a table and its former table, which get the same inserts. It holds up no merge, and keeps out all other changes of rows. */
    public static JobCursor mirroring(String job) {
        return new JobCursor(job, OPEN, OPEN, Place.FIRST, "", false, Report.NONE);
    }

    public boolean isMirroring() {
        return doneUpTo == OPEN;
    }

    /** For a table whose parts up to this cursor are being replaced. Until then they keep their ids, also if they are damaged. */
    public JobCursor sealed() {
        return new JobCursor(job, NOTHING, upTo, Place.FIRST, SEALED, false, report);
    }

    public boolean holdsPart(long minBlock) {
        return freeze.equals(SEALED) && minBlock <= upTo;
    }

    /** A node may still report on a rebuild after its swap. That is left out, because it would count as {@link #broken}. */
    public JobCursor waiting(String node, String reason) {
        return isMirroring() ? this : with(report.waiting(node, reason));
    }

    /** For a former table that lacks rows. */
    public JobCursor broken(String reason) {
        return with(report.waiting("", reason));
    }

    public boolean isBroken() {
        return isMirroring() && !report.waitsFor().isEmpty();
    }

    public boolean isInFirstRound() {
        return doneUpTo == NOTHING;
    }

    public boolean isBetweenRounds() {
        return doneUpTo == upTo;
    }

    /** Whether both would read the same rows next. */
    public boolean isAtPlaceOf(JobCursor other) {
        return doneUpTo == other.doneUpTo && upTo == other.upTo && next.equals(other.next);
    }

    /** Whether the parts of these blocks may be replaced: the job has read all of them, or will read all in a later round. */
    public boolean allowsMerge(long minBlock, long maxBlock) {
        return maxBlock <= doneUpTo || minBlock > upTo;
    }

    /** A round up to this log index, which may be {@link #OPEN}. */
    public JobCursor roundUpTo(long end, String underFreeze) {
        return new JobCursor(job, doneUpTo, Math.max(doneUpTo, end), Place.FIRST, underFreeze, isNear, report);
    }

    public JobCursor at(Place place) {
        return new JobCursor(job, doneUpTo, upTo, place, freeze, isNear, report);
    }

    public JobCursor afterRound(boolean wasShort) {
        return new JobCursor(job, upTo, upTo, Place.FIRST, freeze, isNear || wasShort, report);
    }

    public JobCursor notNear() {
        return new JobCursor(job, doneUpTo, upTo, next, freeze, false, report);
    }

    public JobCursor with(Report newer) {
        return new JobCursor(job, doneUpTo, upTo, next, freeze, isNear, newer);
    }
}
