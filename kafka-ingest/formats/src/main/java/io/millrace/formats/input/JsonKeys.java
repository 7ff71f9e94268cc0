package io.millrace.formats.input;

import io.millrace.formats.unknown.FieldTally;
import io.millrace.values.text.JsonScan;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The keys of JSON objects, found by guessing that they come in the order of the object before, with the same white space: a compare of
 * words against all that stood between two values; else a hash. Owned by one thread.
 */
final class JsonKeys {
    /** Keys remembered that are not spelt like a column, so that they are handled as fast as others; beyond that each is looked up. */
    private static final int MAX_OTHERS = 1024;

    /** One key. */
    static final class Key {
        private static final int MAX_LEAD_WORDS = 8;

        final byte[] name;
        /** Field position in the schema, or what {@link ColumnNames} has for none. */
        final int column;
        /** Whether the column is spelt just like this. */
        final boolean isExact;
        /**
         * What led from the value before, or from the object's begin, to this key's value last time, such as {@code , "name": }, as
         * little-endian words.
         */
        private final long[] lead = new long[MAX_LEAD_WORDS];
        /** So long that it matches nothing until one was learned, and when the last one did not fit. */
        private int leadLength = Integer.MAX_VALUE;
        private int lastWord;
        private long lastMask;
        /** Copies from {@link #lead}, so that a key of up to 12 letters needs no loop. The first may be the last. */
        private long firstBytes;
        private long firstMask;
        private long lastBytes;
        /** The key that followed this one last time. */
        @Nullable
        Key next;
        /** Counts it, if no column takes it. */
        @Nullable
        FieldTally tally;
        /** The number of the row that last reported this key as unknown. */
        long notedInRow;

        Key(byte[] name, int column, boolean isExact) {
            this.name = name;
            this.column = column;
            this.isExact = isExact;
        }

        /** The place after the lead when exactly this stands at {@code p}; else -1. */
        int match(byte[] b, int p, int end) {
            int last = lastWord;
            if (leadLength > end - p || p + last * 8 + 8 > b.length) {
                return -1;
            }
            if (((long) JsonScan.LONGS.get(b, p) & firstMask) != firstBytes
                    || ((long) JsonScan.LONGS.get(b, p + last * 8) & lastMask) != lastBytes) {
                return -1;
            }
            for (int i = 1; i < last; i++) {
                if ((long) JsonScan.LONGS.get(b, p + i * 8) != lead[i]) {
                    return -1;
                }
            }
            return p + leadLength;
        }

        /** Learns what led to the value this time. */
        void lead(byte[] b, int from, int endExclusive) {
            int length = endExclusive - from;
            int last = (length - 1) / 8;
            if (last >= MAX_LEAD_WORDS || from + last * 8 + 8 > b.length) {
                leadLength = Integer.MAX_VALUE;
                return;
            }
            for (int i = 0; i <= last; i++) {
                lead[i] = (long) JsonScan.LONGS.get(b, from + i * 8);
            }
            leadLength = length;
            lastWord = last;
            lastMask = -1L >>> 64 - 8 * (length - last * 8);
            lastBytes = lead[last] & lastMask;
            firstMask = last == 0 ? lastMask : -1L;
            firstBytes = lead[0] & firstMask;
        }

        String text() {
            return new String(name, StandardCharsets.UTF_8);
        }
    }

    private final ColumnNames columns;
    private @Nullable Key[] table = new Key[64];
    private int size;
    private int others;

    JsonKeys(ColumnNames columns) {
        this.columns = columns;
    }

    /** Stands before the first key of an object. */
    static Key head() {
        return new Key(new byte[0], ColumnNames.UNKNOWN, false);
    }

    /** The key of these bytes. */
    Key find(byte[] b, int from, int length) {
        int mask = table.length - 1;
        int slot = hash(b, from, length) & mask;
        Key found = table[slot];
        while (found != null) {
            if (found.name.length == length && Arrays.equals(found.name, 0, length, b, from, from + length)) {
                return found;
            }
            slot = slot + 1 & mask;
            found = table[slot];
        }
        String text = new String(b, from, length, StandardCharsets.UTF_8);
        Key key = new Key(Arrays.copyOfRange(b, from, from + length), columns.find(text), columns.isExact(text));
        if (key.isExact) {
            insert(key);
        } else if (others < MAX_OTHERS) {
            others++;
            insert(key);
        }
        return key;
    }

    private void insert(Key key) {
        if (size * 2 >= table.length) {
            @Nullable
            Key[] old = table;
            table = new Key[old.length * 2];
            for (Key k : old) {
                if (k != null) {
                    put(k);
                }
            }
        }
        put(key);
        size++;
    }

    private void put(Key key) {
        int mask = table.length - 1;
        int slot = hash(key.name, 0, key.name.length) & mask;
        while (table[slot] != null) {
            slot = slot + 1 & mask;
        }
        table[slot] = key;
    }

    private static int hash(byte[] b, int from, int length) {
        int h = length;
        for (int i = from; i < from + length; i++) {
            h = h * 31 + b[i];
        }
        return h ^ h >>> 15;
    }
}
