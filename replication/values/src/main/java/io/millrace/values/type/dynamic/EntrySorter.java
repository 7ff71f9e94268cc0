package io.millrace.values.type.dynamic;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ShortBytes;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import java.util.Arrays;

/** Turns the entries of an object, written in any order, into the one packed form. Owned by one thread. */
final class EntrySorter {
    /** Up to so many entries, an insertion sort is quicker than merging. */
    private static final int FEW_ENTRIES = 12;

    private final boolean skipsDuplicates;
    private final ByteSink sorted = new ByteSink(256);
    private final ByteSink zero = new ByteSink(16);
    /** For each entry, the first four bytes of its path and then its position. Most comparisons need no more. */
    private long[] entries = new long[16];
    private long[] spare = new long[16];

    EntrySorter(FormatSettings settings) {
        this.skipsDuplicates = settings.isOn(FormatSetting.TYPE_JSON_SKIP_DUPLICATED_PATHS);
    }

    /**
     * Rewrites {@code out} from {@code start} on.
     *
     * @param position in the input, for errors
     */
    void finish(JsonType type, ByteSink out, int start, int position) {
        byte[] b = out.array();
        int count = 0;
        for (int p = start; p < out.length(); p = Packing.end(b, Packing.end(b, p))) {
            if (count == entries.length) {
                entries = Arrays.copyOf(entries, Allowance.grownLength(count, 0, 16));
                spare = new long[entries.length];
            }
            entries[count++] = (long) head(b, Packing.start(b, p), Packing.end(b, p)) << Integer.SIZE | p;
        }
        sort(b, 0, count);
        sorted.clear();
        for (int i = 0; i < count; i++) {
            int p = (int) entries[i];
            if (i == 0 || compare(b, entries[i - 1], entries[i]) != 0) {
                keepUnlessDefault(type, b, p);
            } else if (!skipsDuplicates) {
                throw new ParseFailure(ErrorCode.INCORRECT_DATA,
                        "A JSON object has the path '"
                                + ParseFailure.shown(b, Packing.start(b, p), Packing.end(b, p), 160)
                                + "' twice (type_json_skip_duplicated_paths = 1 keeps the first value)",
                        position);
            }
        }
        out.truncate(start);
        out.put(sorted.array(), 0, sorted.length());
    }

    private void keepUnlessDefault(JsonType type, byte[] b, int entry) {
        int pathEnd = Packing.end(b, entry);
        int valueFrom = Packing.start(b, pathEnd);
        int valueEnd = Packing.end(b, pathEnd);
        TypedPath typed = type.findTyped(b, Packing.start(b, entry), pathEnd);
        if (valueEnd > valueFrom && (typed == null || !isDefault(typed, b, valueFrom, valueEnd))) {
            ShortBytes.copy(b, entry, sorted.reserve(valueEnd - entry), sorted.length(), valueEnd - entry);
            sorted.advance(valueEnd - entry);
        }
    }

    private boolean isDefault(TypedPath typed, byte[] b, int from, int end) {
        zero.clear();
        Packing.putDefault(typed.shape, zero);
        return Arrays.equals(b, from, end, zero.array(), 0, zero.length());
    }

    /** The first four bytes, big-endian, with zeros after the end. */
    private static int head(byte[] b, int from, int end) {
        int head = 0;
        for (int p = from; p < from + Integer.BYTES; p++) {
            head = head << Byte.SIZE | (p < end ? b[p] & 0xFF : 0);
        }
        return head;
    }

    /** A stable merge sort that allocates nothing. */
    private void sort(byte[] b, int from, int end) {
        if (end - from <= FEW_ENTRIES) {
            insertionSort(b, from, end);
            return;
        }
        int middle = (from + end) >>> 1;
        sort(b, from, middle);
        sort(b, middle, end);
        System.arraycopy(entries, from, spare, from, middle - from);
        int left = from;
        int right = middle;
        for (int to = from; left < middle; to++) {
            entries[to] = right == end || compare(b, spare[left], entries[right]) <= 0 ? spare[left++]
                    : entries[right++];
        }
    }

    private void insertionSort(byte[] b, int from, int end) {
        for (int i = from + 1; i < end; i++) {
            long entry = entries[i];
            int at = i;
            for (; at > from && compare(b, entries[at - 1], entry) > 0; at--) {
                entries[at] = entries[at - 1];
            }
            entries[at] = entry;
        }
    }

    private static int compare(byte[] b, long left, long right) {
        return (left ^ right) >>> Integer.SIZE == 0 ? comparePaths(b, (int) left, (int) right)
                : Long.compareUnsigned(left, right);
    }

    private static int comparePaths(byte[] b, int left, int right) {
        return Arrays.compareUnsigned(b, Packing.start(b, left), Packing.end(b, left), b, Packing.start(b, right),
                Packing.end(b, right));
    }
}
