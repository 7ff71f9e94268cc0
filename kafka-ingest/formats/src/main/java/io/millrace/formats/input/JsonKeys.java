package io.millrace.formats.input;

import io.millrace.formats.unknown.FieldTally;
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
        final byte[] name;
        /** Field position in the schema, or what {@link ColumnNames} has for none. */
        final int column;
        /** Whether the column is spelt just like this. */
        final boolean isExact;
        /** What led to its value last time, so that it need not be made anew when only the key before has changed. */
        private JsonLead lead = JsonLead.NONE;
        /** The key that followed this one last time. */
        @Nullable
        Key next;
        /** What led from this key's value to that one's. */
        JsonLead leadToNext = JsonLead.NONE;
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

        /** Learns which key has followed this time, and what led to its value. */
        void followedBy(Key key, byte[] b, int from, int endExclusive) {
            if (key.lead.match(b, from, endExclusive) != endExclusive) {
                key.lead = JsonLead.of(b, from, endExclusive);
            }
            next = key;
            leadToNext = key.lead;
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
