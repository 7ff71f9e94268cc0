package io.millrace.sql.group;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Step 1: makes a {@link Partial} of one range. Owned by the thread of the range's task. */
final class PartialStep {
    private static final int SAMPLE_ROWS = 1024;
    /** The front table would take longer to merge a larger piece than the range took to make it. */
    private static final int SMALL_BYTES_PER_ROW = 128;

    private final GroupBy groupBy;
    private final Thresholds thresholds;
    private final boolean mergesStates;
    private final List<GroupPiece.Rows> kept = new ArrayList<>();
    private @Nullable GroupTable table;

    PartialStep(GroupBy groupBy, Thresholds thresholds) {
        this.groupBy = groupBy;
        this.thresholds = thresholds;
        this.mergesStates = groupBy.mergesStates();
    }

    /** Rows of few groups are aggregated while they are in the cache. For others the whole range decides. */
    void add(GroupPiece.Rows rows) {
        if (table == null && kept.isEmpty() && mergesStates && startsWithFewGroups(rows, groupBy)) {
            table = new GroupTable(groupBy);
        }
        if (table != null) {
            table.addInTask(rows);
        } else if (rows.rowCount() > 0) {
            kept.add(rows);
        }
    }

    static boolean startsWithFewGroups(GroupPiece piece, GroupBy groupBy) {
        if (groupBy.keys().isEmpty()) {
            return true;
        }
        GroupPiece sample = piece.slice(0, Math.min(piece.rowCount(), SAMPLE_ROWS));
        return shrinks(HashOrder.countDifferent(Partial.hashesOf(sample, groupBy)), sample.rowCount());
    }

    private static boolean shrinks(int groupCount, int rowCount) {
        return groupCount < rowCount / 2;
    }

    /** Empty if the range has no rows. */
    Optional<Partial> finish() {
        if (table != null) {
            return Optional.of(sent(table.toPiece(), groupBy, thresholds));
        }
        if (kept.isEmpty()) {
            return Optional.empty();
        }
        if (groupBy.keys().isEmpty()) {
            return Optional.of(new Partial(GroupPiece.Rows.concat(kept), null));
        }
        int rowCount = kept.stream().mapToInt(GroupPiece::rowCount).sum();
        if (mergesStates && rowCount <= thresholds.smallRows()) {
            return Optional.of(new Partial(GroupPiece.Rows.concat(kept), null));
        }
        long[] hashes = Partial.hashesOf(kept, groupBy);
        int groupCount = HashOrder.countDifferent(hashes);
        if (mergesStates && shrinks(groupCount, rowCount)) {
            GroupTable groups = new GroupTable(groupBy, groupCount);
            int from = 0;
            for (GroupPiece.Rows rows : kept) {
                groups.addInTask(rows.withHashes(Arrays.copyOfRange(hashes, from, from + rows.rowCount())));
                from += rows.rowCount();
            }
            return Optional.of(sent(groups.toPiece(), groupBy, thresholds));
        }
        HashOrder order = HashOrder.of(hashes, 0, thresholds.partitionBits());
        return Optional
                .of(new Partial(GroupPiece.Rows.sorted(kept, groupBy.keepsHashes() ? hashes : null, order),
                        order.starts()));
    }

    /** The same step for a range that is one piece of states. */
    static Partial of(GroupPiece piece, GroupBy groupBy, Thresholds thresholds) {
        if (!groupBy.keys().isEmpty()
                && !shrinks(HashOrder.countDifferent(Partial.hashesOf(piece, groupBy)), piece.rowCount())) {
            return sent(piece, groupBy, thresholds);
        }
        GroupTable groups = new GroupTable(groupBy);
        groups.addInTask(piece);
        return sent(groups.toPiece(), groupBy, thresholds);
    }

    private static Partial sent(GroupPiece piece, GroupBy groupBy, Thresholds thresholds) {
        boolean isSmall = piece.rowCount() <= thresholds.smallRows()
                && piece.sizeBytes() <= (long) SMALL_BYTES_PER_ROW * thresholds.smallRows();
        return isSmall || groupBy.keys().isEmpty() ? new Partial(piece, null)
                : Partial.scattered(piece, Partial.hashesOf(piece, groupBy), 0, thresholds.partitionBits());
    }
}
