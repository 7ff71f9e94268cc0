package io.millrace.coordination.table;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Where an incremental view reads a table. It is kept in the head of the table's log. Background merges join no parts from both sides of a
 * bound, so the parts up to a bound are the table as it was when its log ended there.
 *
 * <p>Unlike a {@link JobCursor}, it forbids nothing. Whatever changes rows otherwise than by an insert <i>breaks</i> the cursor in its own
 * transaction, and the view then runs its whole query. Nodes can read it from format level 9 on.
 *
 * @param view the view's UUID
 * @param since the first bound after the cursor was last broken. All entries that have changed stored rows lie at or below it
 * @param bounds log indexes, in rising order: that of the view's last round, and that of the round which it has begun. Empty if the cursor
 *     is broken
 * @param cause what has last broken the cursor. It stays until the view has completed a round
 */
public record ViewCursor(String view, long since, List<Long> bounds, Cause cause) {

    /** What breaks a cursor. */
    public enum Cause {
        NONE("the view's cursor was lost"), MUTATION("a mutation has changed rows"), DROP("parts were dropped"),
        EXPIRY("a TTL has dropped parts"),
        MERGE_RULE("a TTL, CLEANUP or DEDUPLICATE has changed rows"),
        OPTIMIZE("OPTIMIZE has merged read and unread rows"), HANDOVER("parts were moved, attached or replaced"),
        SWAP("a refresh has replaced all rows"), REPAIR("a part was repaired"), LOSS("a part was lost"),
        RELEASE("merges went on while the view was stopped");

        private final String text;

        Cause(String text) {
            this.text = text;
        }

        /** In words for the user. */
        public String text() {
            return text;
        }
    }

    public ViewCursor {
        bounds = List.copyOf(bounds);
    }

    public static ViewCursor broken(String view, Cause cause) {
        return new ViewCursor(view, CursorPhase.NO_BLOCK, List.of(), cause);
    }

    /** A lost or repaired part is not forgotten for a change that keeps the rows' versions, because the view may not have learnt of it yet. */
    public ViewCursor brokenBy(Cause change) {
        boolean keepsCause = (cause == Cause.LOSS || cause == Cause.REPAIR)
                && List.of(Cause.RELEASE, Cause.OPTIMIZE, Cause.MUTATION, Cause.MERGE_RULE).contains(change);
        return broken(view, keepsCause ? cause : change);
    }

    /** Whether the table can still be read as it was at this index of its log. */
    public boolean holds(long bound) {
        return bounds.contains(bound);
    }

    /**
     * Returns the cursor of a round that reads the log up to {@code end}.
     *
     * @param done the bound of the view's last committed round; empty if there is none
     */
    public ViewCursor forRound(Optional<Long> done, long end) {
        return done.filter(this::holds)
                .map(last -> new ViewCursor(view, since, Stream.of(last, end).distinct().toList(), Cause.NONE))
                .orElseGet(() -> new ViewCursor(view, end, List.of(end), cause));
    }

    /** Whether a part of these blocks would have rows from both sides of a bound. */
    public boolean isCrossedBy(long minBlock, long maxBlock) {
        return bounds.stream().anyMatch(bound -> minBlock <= bound && bound < maxBlock);
    }
}
