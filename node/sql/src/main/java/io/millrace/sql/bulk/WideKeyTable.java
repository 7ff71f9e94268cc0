package io.millrace.sql.bulk;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.StringColumn;
import java.util.Arrays;

/** Numbers keys of any count of words and byte strings, by their {@link KeyHashes}. Finding changes nothing. */
final class WideKeyTable extends KeyTable {
    /** Rows to look up: an array for each word, and the ranges of each string. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Rows(long[][] words, KeyBytes[] strings, long[] hashes) {}

    /** One string of each key. */
    private static final class Strings {
        byte[] bytes = new byte[Long.BYTES];
        int[] offsets = {0};

        boolean isEqual(int number, KeyBytes rows, int row) {
            return rows.isEqual(row, bytes, offsets[number], offsets[number + 1]);
        }

        void append(int number, KeyBytes rows, int row) {
            int start = offsets[number];
            int length = rows.ends()[row] - rows.starts()[row];
            if (length >= bytes.length - start) { // a byte more, for touch
                bytes = Arrays.copyOf(bytes, Allowance.grownLength(bytes.length, start + 1L + length, 1));
            }
            System.arraycopy(rows.bytes(), rows.starts()[row], bytes, start, length);
            offsets[number + 1] = start + length;
        }
    }

    private final int wordCount;
    private final Strings[] strings;
    /** Those of one key are side by side. */
    private long[] words = {};
    private long[] hashes = {};

    WideKeyTable(int wordCount, int stringCount) {
        this.wordCount = wordCount;
        this.strings = new Strings[stringCount];
        Arrays.setAll(strings, _ -> new Strings());
    }

    @Override
    long[] words() {
        return words;
    }

    /** A view of one string of each key. */
    StringColumn strings(int position) {
        return new StringColumn(strings[position].bytes, strings[position].offsets, 0, size);
    }

    long[] copyHashes() {
        return Arrays.copyOf(hashes, Allowance.arrayLength(size, Long.BYTES));
    }

    /** Writes each row's number, or -1 for a key that is neither there nor added. */
    void number(Rows rows, int[] out, boolean adds) {
        for (int from = 0; from < out.length; from += RUN_ROWS) {
            int end = Math.min(out.length, from + RUN_ROWS);
            if (adds) {
                reserve(end - from);
            }
            if (isLarge()) {
                touch(rows.hashes(), from, end, out);
            }
            resolve(rows, from, end, out, adds);
        }
    }

    /** Prefetches the slots. What it reads goes to {@code out}, so that the compiler does not drop the reads. */
    private void touch(long[] rowHashes, int from, int end, int[] out) {
        int mask = slots.length - 1;
        for (int i = from; i < end; i++) {
            int hash = (int) rowHashes[i];
            out[i] = likelyNumber(slots[hash & mask], hash, mask);
        }
        if (strings.length == 0) {
            for (int i = from; i < end; i++) {
                out[i] = (int) words[out[i] * wordCount];
            }
            return;
        }
        Strings last = strings[strings.length - 1];
        for (int i = from; i < end; i++) {
            int word = wordCount == 0 ? 0 : (int) words[out[i] * wordCount];
            out[i] = word + last.bytes[last.offsets[out[i]]];
        }
    }

    private void resolve(Rows rows, int from, int end, int[] out, boolean adds) {
        int mask = slots.length - 1;
        for (int i = from; i < end; i++) {
            int hash = (int) rows.hashes()[i];
            int slot = hash & mask;
            int cell = slots[slot];
            while (cell != 0 && !(mayHold(cell, hash, mask) && isEqual(numberIn(cell, mask), rows, i))) {
                slot = slot + 1 & mask;
                cell = slots[slot];
            }
            if (cell == 0 && adds) {
                append(rows, i);
                cell = cell(hash, size++, mask);
                slots[slot] = cell;
            }
            out[i] = numberIn(cell, mask);
        }
    }

    // The first word and string stand outside the loops, which most keys then never enter.
    private boolean isEqual(int number, Rows rows, int row) {
        int at = number * wordCount;
        if ((wordCount > 0 && words[at] != rows.words()[0][row])
                || (strings.length > 0 && !strings[0].isEqual(number, rows.strings()[0], row))) {
            return false;
        }
        for (int w = 1; w < wordCount; w++) {
            if (words[at + w] != rows.words()[w][row]) {
                return false;
            }
        }
        for (int s = 1; s < strings.length; s++) {
            if (!strings[s].isEqual(number, rows.strings()[s], row)) {
                return false;
            }
        }
        return true;
    }

    private void append(Rows rows, int row) {
        hashes[size] = rows.hashes()[row];
        for (int w = 0; w < wordCount; w++) {
            words[size * wordCount + w] = rows.words()[w][row];
        }
        for (int s = 0; s < strings.length; s++) {
            strings[s].append(size, rows.strings()[s], row);
        }
    }

    @Override
    void resize(int capacity) {
        words = Arrays.copyOf(words, Allowance.arrayLength((long) capacity * wordCount, 0));
        hashes = Arrays.copyOf(hashes, capacity);
        for (Strings each : strings) {
            each.offsets = Arrays.copyOf(each.offsets, capacity + 1);
        }
    }

    @Override
    int hashOf(int number) {
        return (int) hashes[number];
    }

    @Override
    int bytesPerKey() {
        return Long.BYTES * (wordCount + 1) + Integer.BYTES * strings.length;
    }

    @Override
    long sizeBytes() {
        long sum = super.sizeBytes();
        for (Strings each : strings) {
            sum += each.bytes.length;
        }
        return sum;
    }
}
