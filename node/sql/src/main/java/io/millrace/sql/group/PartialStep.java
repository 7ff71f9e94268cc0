package io.millrace.sql.group;

import io.millrace.sql.bulk.Buckets;
import io.millrace.sql.bulk.DenseCodes;
import io.millrace.sql.bulk.KeyHashes;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Step 1: makes pieces of the rows of some consecutive ranges. Owned by the thread of their task. */
final class PartialStep {
    private static final int SAMPLE_ROWS = 1024;
    /** A piece ends with the range that brings it to this size. */
    private static final long FULL_BYTES = 4 << 20;
    /** A group is looked up twice, and merged. That pays only for this many rows. */
    private static final int ROWS_PER_GROUP = 4;
    /** One thread merges into the front table. So that is for pieces that are this much smaller than their input. */
    private static final int ROWS_PER_FRONT_GROUP = 16;
    /** Larger states are expensive to merge. */
    private static final int LIGHT_STATE_BYTES = 128;

    private final GroupBy groupBy;
    private final Thresholds thresholds;
    private final boolean mergesStates;
    private final List<Partial> made = new ArrayList<>();
    /** The rows of the next piece are in one of these two. */
    private final List<GroupPiece.Rows> kept = new ArrayList<>();
    private @Nullable GroupTable table;
    private long rowCount;
    private long keptBytes;

    PartialStep(GroupBy groupBy, Thresholds thresholds) {
        this.groupBy = groupBy;
        this.thresholds = thresholds;
        this.mergesStates = groupBy.mergesStates();
    }

    /** Rows of few groups are aggregated while they are in the cache. For others all rows of the piece decide. */
    void add(GroupPiece.Rows all) {
        if (all.rowCount() == 0) {
            return;
        }
        // Without states, a row that repeats the one before adds nothing.
        int[] firsts = groupBy.stateCount() == 0 && table == null ? DenseCodes.withoutRuns(all.keys(), all.rowCount())
                : null;
        GroupPiece.Rows rows = firsts == null ? all : all.gather(firsts, firsts.length);
        if (rowCount == 0 && mergesStates && startsWithFewGroups(rows, groupBy)) {
            table = new GroupTable(groupBy);
        }
        rowCount += rows.rowCount();
        if (table != null) {
            table.addInTask(rows);
        } else {
            kept.add(rows);
            keptBytes += rows.sizeBytes();
        }
    }

    static boolean startsWithFewGroups(GroupPiece piece, GroupBy groupBy) {
        if (groupBy.keys().isEmpty()) {
            return true;
        }
        GroupPiece sample = piece.slice(0, Math.min(piece.rowCount(), SAMPLE_ROWS));
        return KeyHashes.countDifferent(Partial.hashesOf(sample, groupBy)) < sample.rowCount() / ROWS_PER_GROUP;
    }

    void endRange() {
        if ((table == null ? keptBytes : table.sizeBytes()) >= FULL_BYTES) {
            endPiece();
        }
    }

    /** In the order of the rows. */
    List<Partial> finish() {
        endPiece();
        return made;
    }

    private void endPiece() {
        if (rowCount > 0) {
            made.add(Allowance.leaving(Partial::sizeBytes, () -> table == null ? ofKept() : sent(table.toPiece())));
        }
        kept.clear();
        table = null;
        rowCount = 0;
        keptBytes = 0;
    }

    private Partial ofKept() {
        if (groupBy.keys().isEmpty() || (mergesStates && rowCount <= thresholds.smallRows())) {
            return new Partial(GroupPiece.Rows.concat(kept), null);
        }
        Column[] keys = mergesStates ? keysOfFewCodes() : null;
        if (keys != null) {
            GroupTable groups = new GroupTable(groupBy);
            groups.addAllInTask(kept, keys);
            return sent(groups.toPiece());
        }
        long[] hashes = Partial.hashesOf(kept, groupBy);
        int groupCount = KeyHashes.countDifferent(hashes);
        if (mergesStates && groupCount < rowCount / ROWS_PER_GROUP) {
            GroupTable groups = new GroupTable(groupBy, groupCount);
            int from = 0;
            for (GroupPiece.Rows rows : kept) {
                groups.addInTask(rows.withHashes(Arrays.copyOfRange(hashes, from, from + rows.rowCount())));
                from += rows.rowCount();
            }
            return sent(groups.toPiece());
        }
        Buckets order = Buckets.byBits(hashes, 0, thresholds.partitionBits());
        return new Partial(GroupPiece.Rows.sorted(kept, groupBy.keepsHashes() ? hashes : null, order), order.starts());
    }

    /**
     * The keys of all kept rows, if their ranges show that they fall into few groups. Then no row is hashed, and each key is looked up
     * once, and not once for each batch. That matters from some hundred groups on, which hardly repeat within a batch.
     */
    private Column @Nullable [] keysOfFewCodes() {
        int limit = (int) (rowCount / ROWS_PER_GROUP);
        if (!DenseCodes.areFewerThan(limit, kept.getFirst().keys(), kept.getFirst().rowCount())) {
            return null;
        }
        Column[] keys = new Column[groupBy.keys().size()];
        for (int k = 0; k < keys.length; k++) {
            Column key = GroupPiece.Rows.coded(k, kept);
            if (key == null) {
                return null;
            }
            keys[k] = key;
        }
        return DenseCodes.areFewerThan(limit, keys, (int) rowCount) ? keys : null;
    }

    /** The same step for a range that is one piece of states. */
    Partial of(GroupPiece.States piece) {
        rowCount = piece.rowCount();
        if (!groupBy.keys().isEmpty()
                && KeyHashes.countDifferent(Partial.hashesOf(piece, groupBy)) >= rowCount / ROWS_PER_GROUP) {
            return sent(piece);
        }
        GroupTable groups = new GroupTable(groupBy);
        groups.addInTask(piece);
        return sent(groups.toPiece());
    }

    private Partial sent(GroupPiece.States piece) {
        long smallRows = Math.max(thresholds.smallRows(), rowCount / ROWS_PER_FRONT_GROUP);
        if (groupBy.keys().isEmpty()
                || (piece.rowCount() <= smallRows && piece.sizeBytes() <= LIGHT_STATE_BYTES * smallRows)) {
            return new Partial(piece, null);
        }
        Buckets order = Buckets.byBits(Partial.hashesOf(piece, groupBy), 0, thresholds.partitionBits());
        GroupPiece.States sorted = piece.gather(order.rows(), piece.rowCount());
        return new Partial(piece.bytesPerState() <= LIGHT_STATE_BYTES ? sorted.copyStates(groupBy) : sorted,
                order.starts());
    }
}
