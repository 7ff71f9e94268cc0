package io.millrace.storage.merge;

import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.RowOrder;
import io.millrace.values.type.RowComparator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Several sorted streams as one. Stable: of rows with equal keys, those of an earlier source come first. Owned by one thread. */
public final class MergedRows implements SortedRows {
    /** A source, with the block that is being taken from it. */
    private static final class Head {
        private final SortedRows source;
        private KeyedBlock block;
        private int fromRow;

        Head(SortedRows source, KeyedBlock block) {
            this.source = source;
            this.block = block;
        }

        int lastRow() {
            return block.rowCount() - 1;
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

        /** The end of the rows whose key is less than the last key of {@code bound}, or equal to it if {@code takesEqual}. */
        int endBefore(Head bound, boolean takesEqual) {
            RowComparator keys = block.keyComparator(bound.block);
            int low = fromRow;
            int high = block.rowCount();
            // The first row is tried first: where sources do not overlap, it decides.
            for (int row = low; low < high; row = (low + high) >>> 1) {
                int order = keys.compare(row, bound.lastRow());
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
    private SortedRows stretch = () -> null;

    private MergedRows(List<SortedRows> sources) {
        this.unopened = new ArrayDeque<>(sources);
    }

    /** The oldest source comes first. Nothing is read before the first block is asked for. */
    public static SortedRows of(List<SortedRows> sources) {
        return sources.size() == 1 ? sources.getFirst() : new MergedRows(sources);
    }

    @Override
    public @Nullable KeyedBlock next() {
        KeyedBlock next = stretch.next();
        if (next != null) {
            return next;
        }
        stretch = () -> null; // frees its rows before more are read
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
        stretch = new SortedStretch(KeyedBlock.concat(pieces));
        return stretch.next();
    }

    /** Takes the rows that no unread row can come before. */
    private List<KeyedBlock> takeStretch() {
        int least = 0;
        for (int i = 1; i < heads.size(); i++) {
            Head head = heads.get(i);
            Head bound = heads.get(least);
            if (head.block.keyComparator(bound.block).compare(head.lastRow(), bound.lastRow()) < 0) {
                least = i;
            }
        }
        List<KeyedBlock> pieces = new ArrayList<>();
        for (int i = 0; i < heads.size(); i++) {
            Head head = heads.get(i);
            // The next block of the bounding source may go on with the same key, so later sources keep their rows with that key.
            int end = i == least ? head.block.rowCount() : head.endBefore(heads.get(least), i < least);
            if (end > head.fromRow) {
                pieces.add(head.block.slice(head.fromRow, end));
                head.fromRow = end;
            }
        }
        return pieces;
    }

    /** Sorts a block and gives it out a granule at a time. */
    private static final class SortedStretch implements SortedRows {
        private final KeyedBlock rows;
        private final int @Nullable [] order;
        private int endRow;

        SortedStretch(KeyedBlock rows) {
            this.rows = rows;
            this.order = RowOrder.sort(rows.key(), rows.rowCount());
        }

        @Override
        public @Nullable KeyedBlock next() {
            int from = endRow;
            if (from == rows.rowCount()) {
                return null;
            }
            endRow = Math.min(rows.rowCount(), from + PartLayout.GRANULE_ROWS);
            return order == null ? rows.slice(from, endRow)
                    : rows.gather(Arrays.copyOfRange(order, from, endRow), endRow - from);
        }
    }
}
