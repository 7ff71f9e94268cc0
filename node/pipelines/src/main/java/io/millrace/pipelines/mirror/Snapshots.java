package io.millrace.pipelines.mirror;

import io.millrace.catalog.definition.Catalog;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.ChangePosition;
import io.millrace.formats.debezium.SourceEvent;
import io.millrace.formats.debezium.SourceEvent.SnapshotBound.Mark;
import io.millrace.formats.debezium.SourceHistory;
import io.millrace.formats.debezium.SourceNotes;
import io.millrace.formats.debezium.SourceNotes.Flag;
import java.util.Optional;
import java.util.function.Predicate;

/** Decides what a mirror stores when a snapshot of its source table starts or ends (step 2 in {@code package-info}). It stores nothing itself. */
record Snapshots(MirrorNode node, MirrorTables mirror, MirrorSettings now) {
    /** A connector takes longer than this to begin another snapshot. */
    private static final long LEAST_PAUSE_MS = 1000;

    MirrorSettings after(SourceEvent.SnapshotBound bound, ChangePosition message) {
        ChangePosition at = bound.at(message);
        MirrorSettings next = switch (bound.mark()) {
            case FIRST -> started(at);
            case LAST, AFTER -> ended(at, now);
            case LAST_OF_ALL ->
                ended(at, isOfDocuments() ? now.noting(notes -> notes.withLastMark(message.timeMs())) : now);
        };
        return now.history().key().isEmpty() && followsOtherRows(bound.mark(), at)
                ? next.noting(notes -> notes.doubting(Doubts.REPEATED_ROWS))
                : next;
    }

    /**
     * Whether this is the first mark of a snapshot, and the mirror had rows before it. That mark is the end if the table is the connector's
     * first. The rows then tell by their place, unless the source has not changed since the snapshot before.
     */
    private boolean followsOtherRows(Mark mark, ChangePosition at) {
        MirrorRows rows = new MirrorRows(node, mirror);
        if (mark == Mark.FIRST) {
            return rows.count(at.rowsBefore(), false) > 0;
        }
        return now.state().snapshot() == MirrorState.Snapshot.COMPLETE || (!at.hasPlaceOf(now.history().snapshotAt())
                && rows.count(now.history().rowsBeforeSnapshot(at), false) > 0);
    }

    private boolean isOfDocuments() {
        return now.history().layout().hasDocuments();
    }

    private MirrorSettings started(ChangePosition start) {
        boolean isNew = start.place() == 0
                && (isOfDocuments() ? followsPause(start) : now.state().snapshot() != MirrorState.Snapshot.RUNNING);
        return now.withSnapshotAt(start, MirrorState.Snapshot.RUNNING)
                .noting(notes -> (isNew ? notes.withSnapshotFrom(start.timeMs()) : notes).with(Flag.IN_SNAPSHOT,
                        isOfDocuments()));
    }

    /** The mark of another collection may have ended a snapshot too early. Its rest must not count as a new one, which would lack the beginning. */
    private boolean followsPause(ChangePosition start) {
        return new MirrorRows(node, mirror).count("NOT " + ChangePosition.streamedRows() + " AND NOT "
                + ChangePosition.rowsBeforeTime(Math.max(0, start.timeMs() - LEAST_PAUSE_MS)), false) == 0;
    }

    /**
     * Returns the next state of a snapshot whose end no waiting message shows, if all of its rows are stored.
     *
     * @param head the position of the oldest change that is not
     */
    Optional<MirrorSettings> endBefore(Optional<ChangePosition> head) {
        Predicate<ChangePosition> isPassed = end -> head.filter(next -> !end.isBefore(next)).isEmpty();
        ChangePosition snapshotAt = now.history().snapshotAt();
        if (now.state().snapshot() == MirrorState.Snapshot.ENDING && isPassed.test(snapshotAt)) {
            return Optional
                    .of(now.with(now.state().with(MirrorState.Snapshot.COMPLETE, countMissing(snapshotAt, now))));
        }
        return endOfOthers(mirror, node.catalog().get()).filter(isPassed).map(end -> ended(end, now));
    }

    /**
     * Returns the end of a snapshot of MongoDB that another mirror has seen since this one's has begun. Only the last document of all collections
     * has a mark. The others are those of the same database and connector.
     */
    static Optional<ChangePosition> endOfOthers(MirrorTables mirror, Catalog catalog) {
        SourceHistory history = mirror.history();
        if (!history.noted().has(Flag.IN_SNAPSHOT)) {
            return Optional.empty();
        }
        return MirrorTables.all(catalog)
                .filter(other -> other.queue().database().equals(mirror.queue().database())
                        && other.topicPrefix().equals(mirror.topicPrefix()))
                .map(other -> other.history().noted().times().lastMarkMs())
                .filter(timeMs -> timeMs >= history.snapshotAt().timeMs())
                .max(Long::compare)
                .map(timeMs -> new ChangePosition(timeMs, 0, 0, 0, 0).asBound(true));
    }

    /**
     * The snapshot counts as missed if the mirror has skipped some of its messages. Otherwise the stored rows that the snapshot lacks are
     * counted, since the source no longer has them. The snapshot's last row is not stored yet, so a count above 0 only sets the state
     * ENDING, and is taken again later.
     */
    private MirrorSettings ended(ChangePosition end, MirrorSettings before) {
        MirrorSettings next = before.noting(notes -> notes.with(Flag.IN_SNAPSHOT, false));
        MirrorNode.Gaps gaps = node.gapsOf(mirror.queue());
        if (next.hasMissedStartOf(end)
                || (gaps.offsetCount() > next.state().gapCount() && hasBegunBy(gaps.lastMs(), end))) {
            return next.withSnapshotAt(end, MirrorState.Snapshot.MISSED);
        }
        return next.with(next.state().withGapCount(gaps.offsetCount()))
                .noting(notes -> notes.withoutDoubts(SourceNotes.Doubt::isOwed))
                .withSnapshotAt(end,
                        countMissing(end, next) == 0 ? MirrorState.Snapshot.COMPLETE : MirrorState.Snapshot.ENDING);
    }

    /**
     * Whether the snapshot that ends at {@code end} had already sent a row by {@code timeMs}. The stored rows are asked, because the
     * snapshot's first row need not have been marked as such, or read.
     */
    private boolean hasBegunBy(long timeMs, ChangePosition end) {
        return now.history().noted().has(Flag.IN_SNAPSHOT) ? now.history().snapshotAt().timeMs() <= timeMs
                : end.timeMs() <= timeMs
                        || new MirrorRows(node, mirror).count(end.rowsOfSnapshotUntil(timeMs), false) > 0;
    }

    private long countMissing(ChangePosition end, MirrorSettings settings) {
        SourceHistory history = settings.history();
        return history.key().isEmpty() || (end.place() == 0 && history.notes() == null) ? 0
                : new MirrorRows(node, mirror).count(history.rowsBeforeSnapshot(end), true);
    }
}
