package io.millrace.storage.merge;

import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.RowOrder;
import io.millrace.values.type.RowComparator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Several sorted streams as one. Stable: of rows with equal keys, those of an earlier source come first. Where sources overlap, the
 * blocks end with the granules of the result, so that a writer need not copy the rows again. Owned by one thread.
 */
public final class MergedRows implements SortedRows {
    /** With very many sources, smaller steps would cost more than their rows. */
    private static final int MIN_STEP_ROWS = 8;
    /** Rows that wait for their copy keep their whole block in memory, also after its source has moved on. */
    private static final int MAX_PASSED_BLOCKS = 2;
    private static final int MAX_FAN_IN = 32;

    /** A source, with the block that is being taken from it. */
    private static final class Head {
        private final SortedRows source;
        private KeyedBlock block;
        private int fromRow;
        /** What is taken for the next result: the ends of earlier blocks, and {@code [takenFromRow, fromRow)}. */
        private final List<KeyedBlock> takenBefore = new ArrayList<>();
        private int takenFromRow;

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
                if (takenFromRow < fromRow) {
                    takenBefore.add(block.slice(takenFromRow, fromRow));
                    takenFromRow = fromRow;
                }
                KeyedBlock next = source.next();
                if (next == null) {
                    return false;
                }
                block = next;
                fromRow = 0;
                takenFromRow = 0;
            }
            return true;
        }

        void moveTakenTo(List<KeyedBlock> pieces) {
            pieces.addAll(takenBefore);
            if (takenFromRow < fromRow) {
                pieces.add(block.slice(takenFromRow, fromRow));
            }
            takenBefore.clear();
            takenFromRow = fromRow;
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
    private long givenCount;

    MergedRows(List<SortedRows> sources) {
        this.unopened = new ArrayDeque<>(sources);
    }

    /** The oldest source comes first. Nothing is read before the first block is asked for. */
    public static SortedRows of(List<SortedRows> sources) {
        return sources.size() == 1 ? sources.getFirst() : new MergedRows(sources);
    }

    /** The same for any number of sources. It merges in levels, because each block that one merge reads costs a step over all its sources. */
    public static SortedRows inLevels(List<SortedRows> sources) {
        return sources.size() <= MAX_FAN_IN ? of(sources)
                : inLevels(sources.stream().gather(Gatherers.windowFixed(MAX_FAN_IN)).map(MergedRows::of).toList());
    }

    @Override
    public @Nullable KeyedBlock next() {
        Supplier<KeyedBlock> next = nextUncopied();
        return next == null ? null : next.get();
    }

    /** Only finds which rows the next block has. Any thread may then have them sorted and copied. */
    @Nullable
    Supplier<KeyedBlock> nextUncopied() {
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
        int wantedCount = PartLayout.GRANULE_ROWS - (int) (givenCount % PartLayout.GRANULE_ROWS);
        List<Head> sources = List.copyOf(heads);
        take(wantedCount);
        List<KeyedBlock> pieces = new ArrayList<>();
        sources.forEach(head -> head.moveTakenTo(pieces));
        givenCount += pieces.stream().mapToInt(KeyedBlock::rowCount).sum();
        return () -> sorted(pieces);
    }

    /** Takes rows that no other row can come before. Where sources overlap, they are as many as are wanted, if it can. */
    private void take(int wantedCount) {
        int[] ends = ends(Integer.MAX_VALUE);
        int sourceCount = (int) IntStream.range(0, ends.length).filter(i -> ends[i] > heads.get(i).fromRow).count();
        if (sourceCount == 1) {
            advanceTo(ends);
            return;
        }
        int takenCount = countUpTo(ends) <= wantedCount ? advanceTo(ends) : 0;
        int passedCount = 0;
        while (takenCount < wantedCount) {
            passedCount += (int) heads.stream().filter(head -> head.fromRow == head.block.rowCount()).count();
            if (passedCount > MAX_PASSED_BLOCKS) {
                return;
            }
            heads.removeIf(head -> !head.refill());
            if (heads.isEmpty()) {
                return;
            }
            takenCount += advanceTo(stepEnds(wantedCount - takenCount, sourceCount));
        }
    }

    /** @param sourceCount how many sources are likely to give rows. More may join in */
    private int[] stepEnds(int missingCount, int sourceCount) {
        int[] ends = ends(Math.max(MIN_STEP_ROWS, missingCount / sourceCount));
        if (countUpTo(ends) > missingCount && sourceCount != heads.size()) {
            ends = ends(Math.max(MIN_STEP_ROWS, missingCount / heads.size()));
        }
        return countUpTo(ends) <= missingCount ? ends : endsOfLeast(missingCount, ends);
    }

    /** Cuts a step down to its least rows. It has to be sorted for that, but only the smallest steps can be too long. */
    private int[] endsOfLeast(int rowCount, int[] ends) {
        List<KeyedBlock> pieces = new ArrayList<>();
        int[] sourceOfRow = new int[(int) countUpTo(ends)];
        for (int i = 0, at = 0; i < ends.length; i++) {
            Head head = heads.get(i);
            if (head.fromRow < ends[i]) {
                pieces.add(head.block.slice(head.fromRow, ends[i]));
                Arrays.fill(sourceOfRow, at, at + pieces.getLast().rowCount(), i);
                at += pieces.getLast().rowCount();
            }
        }
        int[] order = RowOrder.sort(KeyedBlock.concatKeys(pieces), sourceOfRow.length);
        int[] least = heads.stream().mapToInt(head -> head.fromRow).toArray();
        for (int place = 0; place < rowCount; place++) {
            least[sourceOfRow[order == null ? place : order[place]]]++;
        }
        return least;
    }

    private long countUpTo(int[] ends) {
        return IntStream.range(0, ends.length).mapToLong(i -> ends[i] - heads.get(i).fromRow).sum();
    }

    /** Returns how many rows that takes. */
    private int advanceTo(int[] ends) {
        int rowCount = (int) countUpTo(ends);
        for (int i = 0; i < ends.length; i++) {
            heads.get(i).fromRow = ends[i];
        }
        return rowCount;
    }

    private static KeyedBlock sorted(List<KeyedBlock> pieces) {
        KeyedBlock all = KeyedBlock.concat(pieces);
        int[] order = pieces.size() == 1 ? null : RowOrder.sort(all.key(), all.rowCount());
        return order == null ? all : all.gather(order, all.rowCount());
    }

    /** Where the next step ends in each source, if none gives more than {@code maxRows}: at the least of their last keys. */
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
