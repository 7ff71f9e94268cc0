package io.millrace.sql.bulk;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.hash.IntHash;
import io.millrace.values.type.DataType;
import java.util.Arrays;
import java.util.List;

/**
 * Hashes of keys of several columns. Keys that a {@link KeyIndex} takes for equal have equal hashes, whatever the form of their columns
 * (constant, dictionary, nullable), and on every node. The high 32 bits are for choosing partitions; tables use the others.
 */
public final class KeyHashes {
    private static final long STEP = 0x9E3779B97F4A7C15L;
    private static final long OF_NULL = 0x5851F42D4C957F2DL;

    private KeyHashes() {}

    /** @return a hash per row, fresh */
    public static long[] of(List<DataType> types, Column[] keys, int rowCount) {
        long[] hashes = new long[Allowance.arrayLength(rowCount, Long.BYTES)];
        long[] words = keys.length > 1 ? new long[Allowance.arrayLength(rowCount, Long.BYTES)] : hashes;
        for (int c = 0; c < keys.length; c++) {
            read(KeyLayout.isNumber(types.get(c).shape()), keys[c], rowCount, c == 0 ? hashes : words);
            if (c == 0) {
                mix(hashes);
            } else {
                mix(hashes, words);
            }
        }
        return hashes;
    }

    /** About how many different hashes there are: never more, and seldom an eighth fewer. */
    public static int countDifferent(long[] hashes) {
        long[] seen = new long[Math.max(1, Integer.highestOneBit(hashes.length) / 8)];
        int mask = seen.length - 1;
        for (long hash : hashes) {
            seen[(int) (hash >>> 6) & mask] |= 1L << hash;
        }
        int count = 0;
        for (long word : seen) {
            count += Long.bitCount(word);
        }
        return count;
    }

    /** Writes a word for each row: the bits of a number, or the hash of other values. */
    private static void read(boolean isNumber, Column column, int rowCount, long[] out) {
        if (column instanceof ConstColumn c) {
            long[] one = new long[1];
            read(isNumber, c.single(), 1, one);
            Arrays.fill(out, one[0]);
        } else if (column instanceof DictionaryColumn d && d.dictionary().rowCount() < rowCount) {
            long[] entries = new long[d.dictionary().rowCount()];
            read(isNumber, d.dictionary(), entries.length, entries);
            if (d.isNullable()) {
                entries[0] = OF_NULL;
            }
            spread(entries, d.codes(), d.offset(), out);
        } else {
            if (isNumber) {
                KeyBits.read(column, rowCount, out);
            } else {
                KeyBytes.of(column, rowCount).hash(out);
            }
            if (KeyBytes.canHaveNulls(column)) {
                markNulls(column, out);
            }
        }
    }

    private static void spread(long[] entries, int[] codes, int offset, long[] out) {
        for (int i = 0; i < out.length; i++) {
            out[i] = entries[codes[offset + i]];
        }
    }

    private static void markNulls(Column column, long[] words) {
        for (int i = 0; i < words.length; i++) {
            words[i] = column.isNull(i) ? OF_NULL : words[i];
        }
    }

    private static void mix(long[] words) {
        for (int i = 0; i < words.length; i++) {
            words[i] = IntHash.mix64(words[i] + STEP);
        }
    }

    private static void mix(long[] hashes, long[] words) {
        for (int i = 0; i < hashes.length; i++) {
            hashes[i] = IntHash.mix64(hashes[i] + words[i]);
        }
    }
}
