package io.millrace.sql.function.string;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ShortBytes;
import io.millrace.values.column.StringInput;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Finds several short texts in all rows of a column, in one pass. It looks at a <i>gram</i> of up to four bytes only at every
 * {@code step}-th place. A table has the first {@code step} grams of each needle, so that every occurrence has one gram that is looked at.
 * Immutable.
 */
final class Needles {
    /** They bound the work for one place of the text. */
    private static final int MOST_NEEDLES = 256;
    private static final int MOST_NEEDLE_BYTES = 256;
    private static final int MOST_STEP = 16;
    private static final int TABLE_BITS = 12;
    private static final int CANDIDATES_BETWEEN_CHECKS = 1 << 12;
    private static final int LOWER_CASE_BITS = 0x2020_2020;
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    /** Is told of occurrences. Those of one needle come from left to right. */
    interface Listener {
        /**
         * @param place in the bytes of the column
         * @return whether the rest of the row can be skipped
         */
        boolean found(int row, int needle, int place);
    }

    private final byte[][] needles;
    private final boolean ignoresCase;
    private final int step;
    private final int gramMask;
    /** For each hash of a gram, its first entry, or 0. Entry {@code 1 + needle * MOST_STEP + offset} is the gram at that offset. */
    private final short[] firstEntries = new short[1 << TABLE_BITS];
    private final short[] nextEntries;

    /**
     * @param needles that this {@link #takes}
     * @param ignoresCase of ASCII letters; the needles are then in lower case
     */
    Needles(List<byte[]> needles, boolean ignoresCase) {
        this.needles = needles.toArray(byte[][]::new);
        this.ignoresCase = ignoresCase;
        int shortest = shortestLength(needles);
        // Longer grams are seldom found by chance, and shorter ones allow longer steps.
        int gramBytes = Math.min(Integer.BYTES, shortest / 2 + 1);
        this.step = isOneExactText() ? 1 : Math.min(MOST_STEP, shortest - gramBytes + 1);
        this.gramMask = -1 >>> Byte.SIZE * (Integer.BYTES - gramBytes);
        this.nextEntries = new short[1 + needles.size() * MOST_STEP];
        for (int needle = 0; needle < needles.size(); needle++) {
            for (int offset = 0; offset < step; offset++) {
                int slot = slotAt(this.needles[needle], offset);
                int entry = 1 + needle * MOST_STEP + offset;
                nextEntries[entry] = firstEntries[slot];
                firstEntries[slot] = (short) entry;
            }
        }
    }

    /** {@link TextSearch} is faster for that, and then finds the candidates. */
    private boolean isOneExactText() {
        return needles.length == 1 && !ignoresCase;
    }

    static boolean takes(List<byte[]> needles) {
        return needles.size() <= MOST_NEEDLES && shortestLength(needles) > 0
                && needles.stream().allMatch(needle -> needle.length <= MOST_NEEDLE_BYTES);
    }

    /** 0 if there are none. */
    static int shortestLength(List<byte[]> needles) {
        return needles.stream().mapToInt(needle -> needle.length).min().orElse(0);
    }

    /** Calls {@code action} once for each row that has a needle. */
    void forRows(StringInput texts, int rowCount, IntConsumer action) {
        search(texts, rowCount, (row, _, _) -> {
            action.accept(row);
            return true;
        });
    }

    void search(StringInput texts, int rowCount, Listener listener) {
        int rowsAtOnce = texts.isConstant() ? 1 : rowCount;
        for (int row = 0; row < rowCount; row += rowsAtOnce) {
            search(texts, row, texts.end(row + rowsAtOnce - 1), listener);
        }
    }

    private void search(StringInput texts, int firstRow, int end, Listener listener) {
        byte[] text = texts.bytes();
        int from = texts.start(firstRow);
        int row = firstRow;
        int candidateCount = 0;
        for (int at = nextCandidate(text, from, end); at < end;) {
            if (++candidateCount % CANDIDATES_BETWEEN_CHECKS == 0) {
                Allowance.checkCurrent();
            }
            int next = at + step;
            for (int entry = firstEntries[slotAt(text, at)]; entry != 0; entry = nextEntries[entry]) {
                int number = (entry - 1) / MOST_STEP;
                int place = at - (entry - 1) % MOST_STEP;
                byte[] needle = needles[number];
                if (place < from || needle.length > end - place || !isAt(text, place, needle)) {
                    continue;
                }
                while (texts.end(row) <= at) {
                    row++;
                }
                if (place >= texts.start(row) && place + needle.length <= texts.end(row)
                        && listener.found(row, number, place)) {
                    next = texts.end(row);
                    break;
                }
            }
            at = nextCandidate(text, next, end);
        }
    }

    private boolean isAt(byte[] text, int place, byte[] needle) {
        return ignoresCase ? AsciiCase.hasInAnyCase(text, place, needle)
                : ShortBytes.equal(text, place, needle, 0, needle.length);
    }

    /** The next place whose gram may be in the table; {@code end} or more if there is none. */
    private int nextCandidate(byte[] text, int from, int end) {
        if (isOneExactText()) {
            int found = TextSearch.indexOf(text, from, end, needles[0], 0, needles[0].length);
            return found < 0 ? end : found;
        }
        int last = Math.min(end, text.length - Integer.BYTES) - 1;
        int at = from;
        // Two places at a time, which halves the cost of the loop.
        while (at <= last - step && (firstEntries[slot((int) INTS.get(text, at))]
                | firstEntries[slot((int) INTS.get(text, at + step))]) == 0) {
            at += 2 * step;
        }
        return at <= last && firstEntries[slot((int) INTS.get(text, at))] == 0 ? at + step : at;
    }

    private int slotAt(byte[] bytes, int at) {
        return slot((int) ShortBytes.wordAt(bytes, at, bytes.length));
    }

    /** The same for both cases of a letter. */
    private int slot(int bytes) {
        return ((bytes | LOWER_CASE_BITS) & gramMask) * 0x9E37_79B1 >>> Integer.SIZE - TABLE_BITS;
    }
}
