package io.millrace.values.sort;

import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.type.RowComparator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sorts rows by a key, stably. The leading bits of the key columns and the row's place are packed into one long, the longs are
 * sorted by radix, and only rows that tie go on with the bits that did not fit. Used once, by one thread.
 *
 * <p>Each loop over all rows is a method of its own: a JVM that has just started compiles it alone and at once.
 */
public final class WordSort {
    private static final int SMALL = 16;
    private static final int MIN_PARTIAL_BITS = 8;

    private final List<SortWords> columns = new ArrayList<>();
    private final List<RowComparator> comparators = new ArrayList<>();
    private final int[] rows;
    private final long[] word;
    private long[] packed;
    private int[] moved = new int[0];
    private boolean isChanged;
    private final RadixSort radix = new RadixSort();

    private WordSort(List<SortColumn> keys, int rowCount) {
        this.rows = asTheyCome(rowCount);
        this.word = new long[rowCount];
        this.packed = new long[rowCount];
        for (SortColumn key : SortColumn.withoutTuples(keys)) {
            columns.add(SortWords.of(key));
            comparators.add(key.comparatorWith(key.column()));
        }
    }

    private static int[] asTheyCome(int rowCount) {
        int[] rows = new int[rowCount];
        for (int i = 0; i < rowCount; i++) {
            rows[i] = i;
        }
        return rows;
    }

    /** The rows in the order of the keys, equal ones in their order; null when they are in order already. */
    public static int @Nullable [] sort(List<SortColumn> keys, int rowCount) {
        // Ranking a dictionary costs a sort of its entries, even if the rows are in order.
        if (keys.isEmpty() || rowCount < 2
                || (keys.stream().anyMatch(key -> key.column() instanceof DictionaryColumn)
                        && isInOrder(keys, rowCount))) {
            return null;
        }
        WordSort order = new WordSort(keys, rowCount);
        order.sort(0, rowCount, 0, 0);
        return order.isChanged ? order.rows : null;
    }

    private static boolean isInOrder(List<SortColumn> keys, int rowCount) {
        RowComparator[] columns = SortColumn.withoutTuples(keys)
                .stream()
                .map(key -> key.comparatorWith(key.column()))
                .toArray(RowComparator[]::new);
        for (int row = 1; row < rowCount; row++) {
            int order = 0;
            for (int i = 0; order == 0 && i < columns.length; i++) {
                order = columns[i].compare(row - 1, row);
            }
            if (order > 0) {
                return false;
            }
        }
        return true;
    }

    /** Sorts {@code rows[from, to)}, which are equal in all columns before {@code column} and its words before {@code w}. */
    private void sort(int from, int to, int column, int w) {
        int count = to - from;
        if (count <= SMALL) {
            insertionSort(from, to, column);
            return;
        }
        int rowBits = 32 - Integer.numberOfLeadingZeros(count - 1);
        int room = 63 - rowBits;
        int bits = 0;
        int c = column;
        int next = w;
        Arrays.fill(packed, 0, count, 0);
        packing : while (c < columns.size()) {
            SortWords words = columns.get(c);
            if (words instanceof SortWords.Opaque) {
                if (bits == 0) {
                    mergeSort(from, to, c);
                    return;
                }
                break;
            }
            next = words.skipEqual(next, rows, from, to);
            int wordCount = words.wordCount(next, rows, from, to);
            while (next < wordCount) {
                words.load(next, rows, from, to, word);
                long min = least(word, count);
                int needed = Long.SIZE - Long.numberOfLeadingZeros(greatest(word, count) - min);
                int take = Math.min(needed, room - bits);
                if (take < needed && take < MIN_PARTIAL_BITS) {
                    break packing;
                }
                append(packed, word, count, min, take, needed - take);
                bits += take;
                if (take < needed) {
                    break packing;
                }
                next++;
            }
            next = 0;
            c++;
        }
        long[] sorted = sortPacked(from, count, rowBits, bits);
        if (c < columns.size()) {
            sortTies(from, count, rowBits, sorted, c, next);
        }
    }

    private static long least(long[] values, int count) {
        long least = values[0];
        for (int i = 1; i < count; i++) {
            least = Math.min(least, values[i]);
        }
        return least;
    }

    private static long greatest(long[] values, int count) {
        long greatest = values[0];
        for (int i = 1; i < count; i++) {
            greatest = Math.max(greatest, values[i]);
        }
        return greatest;
    }

    /** Adds {@code take} bits of each word, less {@code min} and without its {@code dropped} lowest bits. */
    private static void append(long[] packed, long[] word, int count, long min, int take, int dropped) {
        for (int i = 0; i < count; i++) {
            packed[i] = packed[i] << take | word[i] - min >>> dropped;
        }
    }

    private long[] sortPacked(int from, int count, int rowBits, int bits) {
        if (number(packed, count, rowBits)) {
            return packed;
        }
        isChanged = true;
        long[] sorted = radix.sort(packed, count, rowBits, bits);
        if (moved.length < count) {
            moved = new int[count];
        }
        pick(rows, from, sorted, count, (1 << rowBits) - 1, moved);
        System.arraycopy(moved, 0, rows, from, count);
        return sorted;
    }

    /** Puts the places behind the values; true if the values are in order already. */
    private static boolean number(long[] packed, int count, int rowBits) {
        boolean inOrder = true;
        long last = 0;
        for (int i = 0; i < count; i++) {
            long value = packed[i];
            inOrder &= value >= last;
            last = value;
            packed[i] = value << rowBits | i;
        }
        return inOrder;
    }

    private static void pick(int[] rows, int from, long[] sorted, int count, int mask, int[] to) {
        for (int i = 0; i < count; i++) {
            to[i] = rows[from + ((int) sorted[i] & mask)];
        }
    }

    private void sortTies(int from, int count, int rowBits, long[] sorted, int column, int w) {
        // The deeper sorts use the same arrays, so the ties are noted first: pairs of start and end.
        int[] ties = new int[16];
        int size = 0;
        for (int start = RadixSort.nextTie(sorted, 0, count, rowBits); start < count;) {
            int end = RadixSort.endOfTie(sorted, start, count, rowBits);
            if (size == ties.length) {
                ties = Arrays.copyOf(ties, size * 2);
            }
            ties[size++] = from + start;
            ties[size++] = from + end;
            start = RadixSort.nextTie(sorted, end, count, rowBits);
        }
        for (int i = 0; i < size; i += 2) {
            sort(ties[i], ties[i + 1], column, w);
        }
    }

    private int compare(int left, int right, int column) {
        for (int i = column; i < comparators.size(); i++) {
            int order = comparators.get(i).compare(left, right);
            if (order != 0) {
                return order;
            }
        }
        return 0;
    }

    private void insertionSort(int from, int to, int column) {
        for (int i = from + 1; i < to; i++) {
            int row = rows[i];
            int at = i;
            while (at > from && compare(rows[at - 1], row, column) > 0) {
                rows[at] = rows[at - 1];
                at--;
            }
            isChanged |= at != i;
            rows[at] = row;
        }
    }

    private void mergeSort(int from, int to, int column) {
        int count = to - from;
        if (count <= SMALL) {
            insertionSort(from, to, column);
            return;
        }
        int middle = from + count / 2;
        mergeSort(from, middle, column);
        mergeSort(middle, to, column);
        if (compare(rows[middle - 1], rows[middle], column) <= 0) {
            return;
        }
        isChanged = true;
        int[] left = Arrays.copyOfRange(rows, from, middle);
        int i = 0;
        int j = middle;
        for (int at = from; i < left.length; at++) {
            if (j < to && compare(left[i], rows[j], column) > 0) {
                rows[at] = rows[j++];
            } else {
                rows[at] = left[i++];
            }
        }
    }
}
