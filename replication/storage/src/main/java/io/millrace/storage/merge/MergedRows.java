package io.millrace.storage.merge;

import io.millrace.storage.part.RowOrder;
import io.millrace.values.type.RowComparator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Several sorted streams as one. Stable: of rows with equal keys, those of an earlier source come first. Owned by one thread. */
public final class MergedRows implements SortedRows {
    /** Rows of several sources are copied twice to be sorted, so only about this many are taken at a time. */
    private static final int STRETCH_ROWS = 4096;
    /** With very many sources, smaller pieces would cost more than their rows. */
    private static final int MIN_PIECE_ROWS = 128;

    /** A source, with the block that is being taken from it. */
    private static final class Head {
        private final SortedRows source;
        private KeyedBlock block;
        private int fromRow;

        Head(SortedRows source, KeyedBlock block) {
            this.source = source;
            this.block = block;
        }

        int lastRow(int maxRows) {
            return fromRow + Math.min(maxRows, block.rowCount() - fromRow) - 1;
        }

        /** Moves on to a row that was not taken; false at the end of the source. */
        boolean refill() {
            while (fromRow == block.rowCount()) {
                KeyedBlock next = source.next();
                if (next == null) {
                    return false;
                }
                block = next;
                fromRow = 0;
            }
            return true;
        }

        /** The end of the rows whose key is less than that of the bounding row, or equal to it if {@code takesEqual}. */
        int endBefore(KeyedBlock bound, int boundRow, boolean takesEqual) {
            RowComparator keys = block.keyComparator(bound);
            int low = fromRow;
            int high = block.rowCount();
            // The first row is tried first: where sources do not overlap, it decides.
            for (int row = low; low < high; row = (low + high) >>> 1) {
                int order = keys.compare(row, boundRow);
                if (order < 0 || (order == 0 && takesEqual)) {
                    low = row + 1;
                } else {
                    high = row;
                }
            }
            return low;
        }
    }

    private final Queue<SortedRows> unopened;
    private final List<Head> heads = new ArrayList<>();

    private MergedRows(List<SortedRows> sources) {
        this.unopened = new ArrayDeque<>(sources);
    }

    /** The oldest source comes first. Nothing is read before the first block is asked for. */
    public static SortedRows of(List<SortedRows> sources) {
        return sources.size() == 1 ? sources.getFirst() : new MergedRows(sources);
    }

    @Override
    public @Nullable KeyedBlock next() {
        for (SortedRows source = unopened.poll(); source != null; source = unopened.poll()) {
            KeyedBlock first = source.next();
            if (first != null) {
                heads.add(new Head(source, first));
            }
        }
        heads.removeIf(head -> !head.refill());
        if (heads.isEmpty()) {
            return null;
        }
        List<KeyedBlock> pieces = takeStretch();
        if (pieces.size() == 1) {
            return pieces.getFirst();
        }
        KeyedBlock stretch = KeyedBlock.concat(pieces);
        int[] order = RowOrder.sort(stretch.key(), stretch.rowCount());
        return order == null ? stretch : stretch.gather(order, order.length);
    }

    /** Takes rows that no other row can come before. */
    private List<KeyedBlock> takeStretch() {
        int[] ends = ends(Integer.MAX_VALUE);
        int sourceCount = 0;
        long rowCount = 0;
        for (int i = 0; i < ends.length; i++) {
            int rows = ends[i] - heads.get(i).fromRow;
            sourceCount += rows > 0 ? 1 : 0;
            rowCount += rows;
        }
        if (sourceCount > 1 && rowCount > STRETCH_ROWS) {
            ends = ends(Math.max(MIN_PIECE_ROWS, STRETCH_ROWS / sourceCount));
        }
        List<KeyedBlock> pieces = new ArrayList<>();
        for (int i = 0; i < ends.length; i++) {
            Head head = heads.get(i);
            if (ends[i] > head.fromRow) {
                pieces.add(head.block.slice(head.fromRow, ends[i]));
                head.fromRow = ends[i];
            }
        }
        return pieces;
    }

    /** Where the next stretch ends in each source, if none gives more than {@code maxRows}: at the least of their last keys. */
    private int[] ends(int maxRows) {
        int least = 0;
        for (int i = 1; i < heads.size(); i++) {
            Head head = heads.get(i);
            Head bound = heads.get(least);
            if (head.block.keyComparator(bound.block).compare(head.lastRow(maxRows), bound.lastRow(maxRows)) < 0) {
                least = i;
            }
        }
        Head bound = heads.get(least);
        int boundRow = bound.lastRow(maxRows);
        int[] ends = new int[heads.size()];
        for (int i = 0; i < ends.length; i++) {
            // The bounding source may go on with the same key, so later sources keep their rows with that key.
            ends[i] = i == least ? boundRow + 1 : heads.get(i).endBefore(bound.block, boundRow, i < least);
        }
        return ends;
    }
}
