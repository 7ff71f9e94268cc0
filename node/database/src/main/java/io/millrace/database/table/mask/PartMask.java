package io.millrace.database.table.mask;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.table.VisiblePart;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.roaringbitmap.RoaringBitmap;

/** The rows of one part that FINAL hides, because they are deleted or replaced by another row with the same key. Immutable. */
final class PartMask {
    private static final int GRANULE_ROWS = PartLayout.GRANULE_ROWS;
    private static final int WORDS = GRANULE_ROWS / Long.SIZE;
    private static final int OBJECT_BYTES = 64;

    /** For each granule, a bit set in which the hidden rows are set; null for a granule without hidden rows. */
    private final long[][] hidden;
    /** The replaced rows of this part, grouped by the part whose row replaces them. Each replaced row is in exactly one bitmap. */
    private final Map<PartId, RoaringBitmap> byReplacer;
    private final long sizeBytes;

    private PartMask(long[][] hidden, Map<PartId, RoaringBitmap> byReplacer) {
        this.hidden = hidden;
        this.byReplacer = byReplacer;
        this.sizeBytes = sizeOf(hidden, byReplacer);
    }

    private static long sizeOf(long[][] hidden, Map<PartId, RoaringBitmap> byReplacer) {
        return OBJECT_BYTES
                + Arrays.stream(hidden).mapToLong(words -> Long.BYTES * (words == null ? 1L : WORDS + 3L)).sum()
                + byReplacer.values().stream().mapToLong(rows -> 2 * OBJECT_BYTES + rows.getLongSizeInBytes()).sum();
    }

    static PartMask none(VisiblePart part) {
        return new PartMask(new long[PartLayout.granuleCount(part.fact().rowCount())][], Map.of());
    }

    long sizeBytes() {
        return sizeBytes;
    }

    boolean dependsOn(Predicate<PartId> isReplacer) {
        return byReplacer.keySet().stream().anyMatch(isReplacer);
    }

    int hiddenCount(int granule) {
        long[] words = hidden[granule];
        int count = 0;
        for (int i = 0; words != null && i < WORDS; i++) {
            count += Long.bitCount(words[i]);
        }
        return count;
    }

    /**
     * Returns the numbers of the first {@code count} rows of a granule that are not hidden. The granule must have at least one hidden row.
     */
    int[] shownRows(int granule, int count) {
        long[] words = Objects.requireNonNull(hidden[granule]);
        int[] rows = new int[count];
        int found = 0;
        for (int i = 0; found < count; i++) {
            for (long shown = ~words[i]; shown != 0 && found < count; shown &= shown - 1) {
                rows[found++] = i * Long.SIZE + Long.numberOfTrailingZeros(shown);
            }
        }
        return rows;
    }

    /**
     * Translates ascending row numbers of a stored granule into positions among the granule's visible rows, and omits the hidden rows. The
     * granule must have at least one hidden row.
     */
    int[] placesAmongShown(int granule, int[] rows) {
        long[] words = Objects.requireNonNull(hidden[granule]);
        int[] places = new int[rows.length];
        int found = 0;
        int word = 0;
        int hiddenBefore = 0;
        for (int row : rows) {
            for (; word < row / Long.SIZE; word++) {
                hiddenBefore += Long.bitCount(words[word]);
            }
            if ((words[word] & 1L << row) == 0) {
                places[found++] = row - hiddenBefore - Long.bitCount(words[word] & ~(-1L << row));
            }
        }
        return Arrays.copyOf(places, found);
    }

    /** Translates ascending positions among a granule's visible rows into stored row numbers; the reverse of {@link #placesAmongShown}. */
    int[] storedRows(int granule, int[] places) {
        long[] words = Objects.requireNonNull(hidden[granule]);
        int[] rows = new int[places.length];
        int word = 0;
        // The variable left has a bit for each visible row of the current 64-bit word that the loop has not reached yet. The variable place
        // is the position of the first of them among all visible rows.
        long left = ~words[0];
        int place = 0;
        for (int i = 0; i < places.length; i++) {
            for (; place + Long.bitCount(left) <= places[i]; left = ~words[++word]) {
                place += Long.bitCount(left);
            }
            for (; place < places[i]; place++) {
                left &= left - 1;
            }
            rows[i] = word * Long.SIZE + Long.numberOfTrailingZeros(left);
        }
        return rows;
    }

    /**
     * Builds a part's mask, the set of its rows that FINAL hides, by changing an earlier one. A granule's bits are copied only when they
     * change, and are shared otherwise. Not thread-safe.
     */
    static final class Builder {
        private final PartMask before;
        private final long[][] hidden;
        private final Map<PartId, RoaringBitmap> byReplacer;
        private final RoaringBitmap shownAgain = new RoaringBitmap();

        Builder(PartMask before) {
            this.before = before;
            this.hidden = before.hidden.clone();
            this.byReplacer = new HashMap<>(before.byReplacer);
        }

        /** Makes those rows visible again that were hidden because of a newer row in a part which no longer exists (step 1). */
        void forget(Predicate<PartId> isGone) {
            before.byReplacer.forEach((replacer, rows) -> {
                if (isGone.test(replacer)) {
                    byReplacer.remove(replacer);
                    shownAgain.or(rows);
                }
            });
            shownAgain.forEach((int row) -> ownWords(row)[row % GRANULE_ROWS / Long.SIZE] &= ~(1L << row));
        }

        /**
         * Returns whether every row that {@link #forget} made visible has been hidden again since (step 4). That method shows the rows
         * whose newer version was in a part that is gone. If one is still visible, its newer version was removed and not merged into
         * another part, and the hidden rows must be computed from scratch.
         */
        boolean hidesAllAgain() {
            return shownAgain.stream().allMatch(this::isHidden);
        }

        /**
         * Hides a row without recording a part that replaces it. Mark deleted rows before any row is replaced, so that they stay hidden
         * whichever parts go away.
         */
        void delete(int row) {
            ownWords(row)[row % GRANULE_ROWS / Long.SIZE] |= 1L << row;
        }

        /**
         * Hides a row because a row of another part, or of this one, replaces it. A row that is hidden already is left as it is.
         *
         * @param replacer the part that has the newer row with the same key. Either that part or this one is new, so the bitmap that is
         *     changed here is not shared with the earlier mask
         */
        void replace(int row, PartId replacer) {
            if (!isHidden(row)) {
                delete(row);
                byReplacer.computeIfAbsent(replacer, _ -> new RoaringBitmap()).add(row);
            }
        }

        private boolean isHidden(int row) {
            long[] words = hidden[row / GRANULE_ROWS];
            return words != null && (words[row % GRANULE_ROWS / Long.SIZE] & 1L << row) != 0;
        }

        @SuppressWarnings("ReferenceEquality") // the test is whether the array is shared, not what it holds
        private long[] ownWords(int row) {
            int granule = row / GRANULE_ROWS;
            long[] words = hidden[granule];
            if (words == null || words == before.hidden[granule]) {
                words = words == null ? new long[WORDS] : words.clone();
                hidden[granule] = words;
            }
            return words;
        }

        long sizeBytes() {
            return sizeOf(hidden, byReplacer);
        }

        PartMask build() {
            return new PartMask(hidden, byReplacer);
        }
    }
}
