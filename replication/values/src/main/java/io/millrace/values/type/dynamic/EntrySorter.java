package io.millrace.values.type.dynamic;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import java.util.Arrays;

/** Turns the entries of an object, written in any order, into the one packed form. Owned by one thread. */
final class EntrySorter {
    private final boolean skipsDuplicates;
    private final ByteSink sorted = new ByteSink(256);
    private final ByteSink zero = new ByteSink(16);
    private int[] entries = new int[16];
    private int[] spare = new int[16];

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
                entries = Arrays.copyOf(entries, Allowance.grownLength(count, 0, 8));
                spare = new int[entries.length];
            }
            entries[count++] = p;
        }
        sort(b, 0, count);
        sorted.clear();
        for (int i = 0; i < count; i++) {
            int p = entries[i];
            if (i == 0 || compare(b, entries[i - 1], p) != 0) {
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
        zero.clear();
        if (typed != null) {
            Packing.putDefault(typed.shape, zero);
        }
        if (valueEnd > valueFrom && !Arrays.equals(b, valueFrom, valueEnd, zero.array(), 0, zero.length())) {
            sorted.put(b, entry, valueEnd - entry);
        }
    }

    /** A stable merge sort that allocates nothing. */
    private void sort(byte[] b, int from, int end) {
        if (end - from < 2) {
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

    private static int compare(byte[] b, int left, int right) {
        return Arrays.compareUnsigned(b, Packing.start(b, left), Packing.end(b, left), b, Packing.start(b, right),
                Packing.end(b, right));
    }
}
