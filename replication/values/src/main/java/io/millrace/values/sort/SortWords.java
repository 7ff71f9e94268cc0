package io.millrace.values.sort;

import io.millrace.values.column.Column;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.column.StringColumn;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.TypeTraits;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.List;

/** One key column as words whose signed order, first word first, is the order of the values. */
sealed interface SortWords {
    /** How many words tell apart the values of {@code rows[from, to)}, which are equal in the words before {@code word}. */
    int wordCount(int word, int[] rows, int from, int to);

    /** A word from {@code word} on, such that those before it are equal in all of {@code rows[from, to)}. */
    default int skipEqual(int word, int[] rows, int from, int to) {
        return word;
    }

    /** Fills {@code out[0, to - from)} with word {@code word} of {@code rows[from, to)}. */
    void load(int word, int[] rows, int from, int to, long[] out);

    static SortWords of(SortColumn key) {
        SortWords words = ascending(TypeTraits.plain(key.type()), key.column(), key.isNullLeast());
        return key.descending() && !(words instanceof Opaque) ? new Descending(words) : words;
    }

    private static SortWords ascending(DataType plain, Column values, boolean isNullLeast) {
        Column column = Columns.full(values);
        if (column instanceof DictionaryColumn dictionary) {
            return new Codes(ranks(plain, dictionary, isNullLeast));
        }
        if (column instanceof NullableColumn nullable) {
            SortWords words = ascending(plain, nullable.values(), isNullLeast);
            return words instanceof Opaque ? words : new Nullables(nullable, words, isNullLeast ? -1 : 1);
        }
        return switch (plain.shape()) {
            case Shape.OfInteger _,Shape.OfFloat _ -> {
                long[] codes = new long[column.rowCount()];
                new SortColumn(plain, column, false, isNullLeast).loadCodes(codes);
                yield new Codes(codes);
            }
            case Shape.OfWideInteger s -> new LittleEndian((FixedBytesColumn) column, s.isSigned());
            case Shape.OfFixedBytes s -> new FixedStrings((FixedBytesColumn) column);
            case Shape.OfLongPair s -> new LongPairs((FixedBytesColumn) column);
            case Shape.OfBytes s -> new Strings((StringColumn) column);
            case Shape.OfArray _,Shape.OfTuple _,Shape.OfDictionary _,Shape.OfNullable _ -> new Opaque();
        };
    }

    /** The rank of each row's entry among the entries that occur; equal values have equal ranks. */
    private static long[] ranks(DataType inner, DictionaryColumn column, boolean isNullLeast) {
        int rowCount = column.rowCount();
        int[] codes = column.codes();
        int offset = column.offset();
        int[] rank = new int[column.dictionary().rowCount()];
        int[] used = new int[Math.min(rank.length, rowCount)];
        int usedCount = distinct(codes, offset, rowCount, rank, used);
        Column entries = column.dictionary().gather(used, usedCount);
        int[] order = WordSort.sort(List.of(new SortColumn(inner, entries, false, isNullLeast)), usedCount);
        // Distinct bits may be equal values, as 0.0 and -0.0 are.
        RowComparator values = RowComparator.of(inner, entries, entries);
        int next = 0;
        for (int i = 0; i < usedCount; i++) {
            int at = order == null ? i : order[i];
            if (i > 0 && values.compare(order == null ? i - 1 : order[i - 1], at) != 0) {
                next++;
            }
            rank[used[at]] = next;
        }
        if (column.isNullable() && rank.length > 0) {
            rank[0] = isNullLeast ? -1 : usedCount;
        }
        return ranks(codes, offset, rowCount, rank);
    }

    /** Puts each code once into {@code used}, in the order of their first rows; their marks in {@code seen} become 1. */
    private static int distinct(int[] codes, int offset, int rowCount, int[] seen, int[] used) {
        int count = 0;
        for (int i = offset; i < offset + rowCount; i++) {
            int code = codes[i];
            if (seen[code] == 0) {
                seen[code] = 1;
                used[count++] = code;
            }
        }
        return count;
    }

    private static long[] ranks(int[] codes, int offset, int rowCount, int[] rank) {
        long[] out = new long[rowCount];
        for (int i = 0; i < rowCount; i++) {
            out[i] = rank[codes[offset + i]];
        }
        return out;
    }

    /** Compared pair by pair, not by words. */
    record Opaque() implements SortWords {
        @Override
        public int wordCount(int word, int[] rows, int from, int to) {
            throw new IllegalStateException("this column has no words");
        }

        @Override
        public void load(int word, int[] rows, int from, int to, long[] out) {
            throw new IllegalStateException("this column has no words");
        }
    }

    /** The same words the other way round. */
    record Descending(SortWords ascending) implements SortWords {
        @Override
        public int skipEqual(int word, int[] rows, int from, int to) {
            return ascending.skipEqual(word, rows, from, to);
        }

        @Override
        public int wordCount(int word, int[] rows, int from, int to) {
            return ascending.wordCount(word, rows, from, to);
        }

        @Override
        public void load(int word, int[] rows, int from, int to, long[] out) {
            ascending.load(word, rows, from, to, out);
            for (int i = 0; i < to - from; i++) {
                out[i] = ~out[i];
            }
        }
    }

    /** One code a row. */
    @SuppressWarnings("ArrayRecordComponent") // private to the sorter, never compared
    record Codes(long[] codes) implements SortWords {
        @Override
        public int wordCount(int word, int[] rows, int from, int to) {
            return 1;
        }

        @Override
        public void load(int word, int[] rows, int from, int to, long[] out) {
            for (int i = from; i < to; i++) {
                out[i - from] = codes[rows[i]];
            }
        }
    }

    /** Eight bytes a word, zeros after the end, and the length as the last word: "a" comes before "a\0". */
    record Strings(StringColumn column) implements SortWords {
        /** One pass finds the beginning that all share, however long it is. */
        @Override
        public int skipEqual(int word, int[] rows, int from, int to) {
            byte[] bytes = column.bytes();
            int first = column.startAt(rows[from]);
            int end = column.lengthAt(rows[from]) / 8;
            for (int i = from + 1; i < to && end > word; i++) {
                int start = column.startAt(rows[i]);
                int most = Math.min(end, column.lengthAt(rows[i]) / 8);
                end = word;
                while (end < most
                        && BigEndian.word(bytes, start + 8 * end, 8) == BigEndian.word(bytes, first + 8 * end, 8)) {
                    end++;
                }
            }
            return Math.max(word, end);
        }

        @Override
        public int wordCount(int word, int[] rows, int from, int to) {
            int longest = 0;
            int shortest = Integer.MAX_VALUE;
            for (int i = from; i < to; i++) {
                int length = column.lengthAt(rows[i]);
                longest = Math.max(longest, length);
                shortest = Math.min(shortest, length);
            }
            // Beside longer strings, these may have had zeros for words after their end.
            return Math.max(word, (longest + 7) / 8) + (longest == shortest ? 0 : 1);
        }

        @Override
        public void load(int word, int[] rows, int from, int to, long[] out) {
            byte[] bytes = column.bytes();
            boolean past = true;
            for (int i = from; i < to; i++) {
                int start = column.startAt(rows[i]) + word * 8;
                int left = column.endAt(rows[i]) - start;
                past &= left <= 0;
                out[i - from] = BigEndian.word(bytes, start, left) ^ Long.MIN_VALUE;
            }
            if (past) {
                for (int i = from; i < to; i++) {
                    out[i - from] = column.lengthAt(rows[i]);
                }
            }
        }
    }

    /** Eight bytes a word. */
    record FixedStrings(FixedBytesColumn column) implements SortWords {
        @Override
        public int wordCount(int word, int[] rows, int from, int to) {
            return (column.width() + 7) / 8;
        }

        @Override
        public void load(int word, int[] rows, int from, int to, long[] out) {
            for (int i = from; i < to; i++) {
                out[i - from] = BigEndian.word(column.bytes(), column.startAt(rows[i]) + word * 8,
                        column.width() - word * 8)
                        ^ Long.MIN_VALUE;
            }
        }
    }

    /** Two unsigned little-endian halves, the high one first. */
    record LongPairs(FixedBytesColumn column) implements SortWords {
        @Override
        public int wordCount(int word, int[] rows, int from, int to) {
            return 2;
        }

        @Override
        public void load(int word, int[] rows, int from, int to, long[] out) {
            for (int i = from; i < to; i++) {
                out[i - from] = column.wordAt(rows[i], word) ^ Long.MIN_VALUE;
            }
        }
    }

    /** Integers of 16 or 32 bytes. */
    record LittleEndian(FixedBytesColumn column, boolean isSigned) implements SortWords {
        @Override
        public int wordCount(int word, int[] rows, int from, int to) {
            return column.width() / 8;
        }

        @Override
        public void load(int word, int[] rows, int from, int to, long[] out) {
            int at = column.width() / 8 - 1 - word;
            long flip = word == 0 && isSigned ? 0 : Long.MIN_VALUE; // only the top word has a sign
            for (int i = from; i < to; i++) {
                out[i - from] = column.wordAt(rows[i], at) ^ flip;
            }
        }
    }

    /** A word that is 0 but for NULL, then the words of the value. */
    record Nullables(NullableColumn column, SortWords values, long nullWord) implements SortWords {
        @Override
        public int wordCount(int word, int[] rows, int from, int to) {
            return 1 + values.wordCount(word - 1, rows, from, to);
        }

        @Override
        public void load(int word, int[] rows, int from, int to, long[] out) {
            if (word == 0) {
                for (int i = from; i < to; i++) {
                    out[i - from] = column.isNull(rows[i]) ? nullWord : 0;
                }
                return;
            }
            values.load(word - 1, rows, from, to, out);
            // All NULLs are equal, whatever stands under them; a value that occurs widens no range.
            long shared = 0;
            for (int i = from; i < to; i++) {
                if (!column.isNull(rows[i])) {
                    shared = out[i - from];
                    break;
                }
            }
            for (int i = from; i < to; i++) {
                if (column.isNull(rows[i])) {
                    out[i - from] = shared;
                }
            }
        }
    }

    /** Bytes to words in the order of memcmp. */
    final class BigEndian {
        private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

        private BigEndian() {}

        /** The first eight of {@code left} bytes; zeros where there are none. */
        static long word(byte[] bytes, int start, int left) {
            if (left >= 8) {
                return (long) LONG.get(bytes, start);
            }
            if (left <= 0) {
                return 0;
            }
            if (start + 8 <= bytes.length) {
                return (long) LONG.get(bytes, start) & -1L << 64 - 8 * left;
            }
            long word = 0;
            for (int i = 0; i < left; i++) {
                word |= (bytes[start + i] & 0xFFL) << 56 - 8 * i;
            }
            return word;
        }
    }
}
