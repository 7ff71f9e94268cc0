package io.millrace.storage.part;

import io.millrace.coordination.log.ContentChecksum;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.ShortColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The 128-bit hash of one column's values in order: the same for every way to cut the column into pieces, to encode it, to
 * order its dictionary and to fill the places under NULL. Two lanes take one word a value; strings and fixed bytes are hashed
 * to a word for each lane first. Nested shapes keep a hash for each level. Owned by one thread.
 */
final class ColumnHash {
    private static final long NULL_WORD_A = 0x6A09E667F3BCC909L;
    private static final long NULL_WORD_B = 0xBB67AE8584CAA73BL;
    private static final int EAGER_ENTRIES_PER_ROW = 8;

    private long a = ByteHash.K0;
    private long b = ByteHash.K1;
    private long count;
    /** The two words of the last string. */
    private final long[] lanes = new long[2];
    private final List<ColumnHash> children = new ArrayList<>();

    private @Nullable Column lastDictionary;
    /** Two words for each dictionary entry. */
    private long[] entryWords = new long[0];
    private boolean[] entryKnown = new boolean[0];

    void update(Column column) {
        update(column, null, 0);
    }

    /** Rows whose byte in {@code nulls} is not 0 count as zeros: the mask has been hashed before. */
    private void update(Column column, byte @Nullable [] nulls, int nullsOffset) {
        int rows = column.rowCount();
        if (rows == 0) {
            return; // an empty update and no update give the same hash
        }
        count += rows;
        switch (column) {
            case ByteColumn c -> bytes(c.values(), c.offset(), rows, nulls, nullsOffset);
            case ShortColumn c -> shorts(c.values(), c.offset(), rows, nulls, nullsOffset);
            case IntColumn c -> ints(c.values(), c.offset(), rows, nulls, nullsOffset);
            case LongColumn c -> longs(c.values(), c.offset(), rows, nulls, nullsOffset);
            case FloatColumn c -> {
                float[] values = c.values();
                int offset = c.offset();
                for (int i = 0; i < rows; i++) {
                    mix(isNull(nulls, nullsOffset, i) ? 0 : Float.floatToRawIntBits(values[offset + i]));
                }
            }
            case DoubleColumn c -> {
                double[] values = c.values();
                int offset = c.offset();
                for (int i = 0; i < rows; i++) {
                    mix(isNull(nulls, nullsOffset, i) ? 0 : Double.doubleToRawLongBits(values[offset + i]));
                }
            }
            case FixedBytesColumn c -> {
                for (int i = 0; i < rows; i++) {
                    string(c.bytes(), c.startAt(i), isNull(nulls, nullsOffset, i) ? 0 : c.width());
                }
            }
            case StringColumn c -> strings(c.bytes(), c.offsets(), c.offset(), rows, nulls, nullsOffset);
            case DictionaryColumn c -> dictionary(c, rows);
            case NullableColumn c -> {
                byte[] mask = c.nulls();
                int offset = c.offset();
                for (int i = 0; i < rows; i++) {
                    mix(mask[offset + i] == 0 ? 0L : 1L);
                }
                child(0).update(c.values(), mask, offset);
            }
            case ArrayColumn c -> {
                int[] offsets = c.offsets();
                int offset = c.offset();
                lengths(offsets, offset, rows);
                child(0).update(c.elements().slice(offsets[offset], offsets[offset + rows]));
            }
            case TupleColumn c -> {
                for (int i = 0; i < c.elements().size(); i++) {
                    child(i).update(c.elements().get(i), nulls, nullsOffset);
                }
            }
            case ConstColumn c -> {
                if (nulls != null || !constant(c.single(), rows)) {
                    count -= rows;
                    update(c.copyFull(), nulls, nullsOffset);
                }
            }
        }
    }

    private static boolean isNull(byte @Nullable [] nulls, int offset, int row) {
        return nulls != null && nulls[offset + row] != 0;
    }

    // Both steps are bijections of the state for a given word, and of the word for a given state.

    private static long stepA(long state, long word) {
        long x = (state ^ word) * ByteHash.K0;
        return x ^ x >>> 32;
    }

    private static long stepB(long state, long word) {
        return Long.rotateLeft(state + word * ByteHash.K1, 31) * ByteHash.K3;
    }

    private void mix(long word) {
        a = stepA(a, word);
        b = stepB(b, word);
    }

    // The loops over many rows keep the state in registers.

    private void bytes(byte[] values, int offset, int rows, byte @Nullable [] nulls, int nullsOffset) {
        long x = a;
        long y = b;
        for (int i = 0; i < rows; i++) {
            long word = isNull(nulls, nullsOffset, i) ? 0 : values[offset + i];
            x = stepA(x, word);
            y = stepB(y, word);
        }
        a = x;
        b = y;
    }

    private void shorts(short[] values, int offset, int rows, byte @Nullable [] nulls, int nullsOffset) {
        long x = a;
        long y = b;
        for (int i = 0; i < rows; i++) {
            long word = isNull(nulls, nullsOffset, i) ? 0 : values[offset + i];
            x = stepA(x, word);
            y = stepB(y, word);
        }
        a = x;
        b = y;
    }

    private void ints(int[] values, int offset, int rows, byte @Nullable [] nulls, int nullsOffset) {
        long x = a;
        long y = b;
        for (int i = 0; i < rows; i++) {
            long word = isNull(nulls, nullsOffset, i) ? 0 : values[offset + i];
            x = stepA(x, word);
            y = stepB(y, word);
        }
        a = x;
        b = y;
    }

    private void longs(long[] values, int offset, int rows, byte @Nullable [] nulls, int nullsOffset) {
        long x = a;
        long y = b;
        for (int i = 0; i < rows; i++) {
            long word = isNull(nulls, nullsOffset, i) ? 0 : values[offset + i];
            x = stepA(x, word);
            y = stepB(y, word);
        }
        a = x;
        b = y;
    }

    private void lengths(int[] offsets, int offset, int rows) {
        long x = a;
        long y = b;
        for (int i = offset; i < offset + rows; i++) {
            long word = (long) offsets[i + 1] - offsets[i];
            x = stepA(x, word);
            y = stepB(y, word);
        }
        a = x;
        b = y;
    }

    private void strings(byte[] bytes, int[] offsets, int offset, int rows, byte @Nullable [] nulls, int nullsOffset) {
        long x = a;
        long y = b;
        long[] words = lanes;
        for (int i = 0; i < rows; i++) {
            int start = offsets[offset + i];
            int length = isNull(nulls, nullsOffset, i) ? 0 : offsets[offset + i + 1] - start;
            ByteHash.hashTwice(bytes, start, length, words);
            x = stepA(x, words[0]);
            y = stepB(y, words[1]);
        }
        a = x;
        b = y;
    }

    /** The same hash as for the rows one by one; false if this shape has no shortcut. */
    private boolean constant(Column one, int rows) {
        switch (one) {
            case ByteColumn c -> repeat(c.valueAt(0), c.valueAt(0), rows);
            case ShortColumn c -> repeat(c.valueAt(0), c.valueAt(0), rows);
            case IntColumn c -> repeat(c.valueAt(0), c.valueAt(0), rows);
            case LongColumn c -> repeat(c.valueAt(0), c.valueAt(0), rows);
            case FixedBytesColumn c -> repeat(c.bytes(), c.startAt(0), c.width(), rows);
            case StringColumn c -> repeat(c.bytes(), c.startAt(0), c.lengthAt(0), rows);
            case DictionaryColumn c -> {
                know(c, rows);
                int code = c.codeAt(0);
                if (!entryKnown[code]) {
                    hashEntry(c.dictionary(), code);
                }
                repeat(entryWords[2 * code], entryWords[2 * code + 1], rows);
            }
            case ArrayColumn c when c.lengthAt(0) == 0 -> {
                repeat(0, 0, rows);
                child(0); // is there even if it has no rows
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private void repeat(byte[] bytes, int from, int length, int rows) {
        ByteHash.hashTwice(bytes, from, length, lanes);
        repeat(lanes[0], lanes[1], rows);
    }

    private void repeat(long wordA, long wordB, int rows) {
        long x = a;
        long y = b;
        for (int i = 0; i < rows; i++) {
            x = stepA(x, wordA);
            y = stepB(y, wordB);
        }
        a = x;
        b = y;
    }

    private void string(byte[] bytes, int from, int length) {
        ByteHash.hashTwice(bytes, from, length, lanes);
        a = stepA(a, lanes[0]);
        b = stepB(b, lanes[1]);
    }

    private void dictionary(DictionaryColumn column, int rows) {
        know(column, rows);
        Column dictionary = column.dictionary();
        int[] codes = column.codes();
        int offset = column.offset();
        long x = a;
        long y = b;
        for (int i = 0; i < rows; i++) {
            int code = codes[offset + i];
            if (!entryKnown[code]) {
                hashEntry(dictionary, code);
            }
            x = stepA(x, entryWords[2 * code]);
            y = stepB(y, entryWords[2 * code + 1]);
        }
        a = x;
        b = y;
    }

    /** Gets ready for entries of the column's dictionary. */
    @SuppressWarnings("ReferenceEquality") // a later view of the same array may hold other values
    private void know(DictionaryColumn column, int rows) {
        Column dictionary = column.dictionary();
        int entries = dictionary.rowCount();
        if (dictionary == lastDictionary) {
            return;
        }
        lastDictionary = dictionary;
        if (entryKnown.length < entries) {
            int size = Math.max(entries, entryKnown.length * 2);
            entryWords = new long[2 * size];
            entryKnown = new boolean[size];
        } else {
            Arrays.fill(entryKnown, 0, entries, false);
        }
        if (column.isNullable() && entries > 0) {
            entryWords[0] = NULL_WORD_A;
            entryWords[1] = NULL_WORD_B;
            entryKnown[0] = true;
        }
        if (entries <= EAGER_ENTRIES_PER_ROW * (long) rows) {
            // Most will be needed, and in this order their bytes are read one after another.
            hashEntries(dictionary, entries);
        }
    }

    private void hashEntries(Column dictionary, int entries) {
        for (int code = 0; code < entries; code++) {
            if (!entryKnown[code]) {
                hashEntry(dictionary, code);
            }
        }
    }

    /** An entry's words are the hash of a column with that one value. */
    private void hashEntry(Column dictionary, int code) {
        if (dictionary instanceof StringColumn c) {
            ByteHash.hashTwice(c.bytes(), c.startAt(code), c.lengthAt(code), lanes);
            long x = stepA(ByteHash.K0, lanes[0]) ^ ByteHash.K2;
            long y = stepB(ByteHash.K1, lanes[1]) + 1;
            entryWords[2 * code] = high(x, y);
            entryWords[2 * code + 1] = low(x, y);
        } else {
            ColumnHash one = new ColumnHash();
            one.update(dictionary.slice(code, code + 1));
            ContentChecksum sum = one.finish();
            entryWords[2 * code] = sum.high();
            entryWords[2 * code + 1] = sum.low();
        }
        entryKnown[code] = true;
    }

    private static long high(long x, long y) {
        return ByteHash.mum(x ^ ByteHash.K3, Long.rotateLeft(y, 17) ^ ByteHash.K1) ^ x;
    }

    private static long low(long x, long y) {
        return ByteHash.mum(y ^ ByteHash.K2, Long.rotateLeft(x, 43) ^ ByteHash.K0) ^ y;
    }

    private ColumnHash child(int index) {
        if (index == children.size()) {
            children.add(new ColumnHash());
        }
        return children.get(index);
    }

    /** The hash so far; more may follow. */
    ContentChecksum finish() {
        long x = a ^ count * ByteHash.K2;
        long y = b + count;
        for (ColumnHash c : children) {
            ContentChecksum inner = c.finish();
            x = ByteHash.mum(x ^ inner.high(), ByteHash.K2) ^ inner.low();
            y = ByteHash.mum(y ^ inner.low(), ByteHash.K3) ^ Long.rotateLeft(inner.high(), 32);
        }
        return new ContentChecksum(high(x, y), low(x, y));
    }
}
