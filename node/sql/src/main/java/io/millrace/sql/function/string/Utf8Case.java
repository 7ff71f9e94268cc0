package io.millrace.sql.function.string;

import io.millrace.sql.function.Kernels;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.text.Utf8;
import io.millrace.values.type.Columns;
import java.util.BitSet;
import java.util.Locale;

/** Changes the case of a column of UTF-8 without decoding it. Bytes that are not UTF-8 stay as they are. Thread-safe. */
enum Utf8Case {
    LOWER, UPPER;

    private static final char UNKNOWN = 0;
    private static final char IRREGULAR = 1;
    /** Its lower case depends on whether it ends a word. */
    private static final char CAPITAL_SIGMA = 0x3A3;

    /** What each character of two or three bytes becomes, filled as they occur. Threads may race, since they write the same values. */
    @SuppressWarnings("ImmutableEnumChecker") // a cache, which changes no answer
    private final char[] known = new char[Character.MAX_VALUE + 1];

    /** The rules of Unicode in full. */
    String apply(String text) {
        return this == LOWER ? text.toLowerCase(Locale.ROOT) : text.toUpperCase(Locale.ROOT);
    }

    /** As {@link #apply(String)} for each row. */
    Column apply(Column texts) {
        BitSet irregular = new BitSet();
        StringColumn mapped = applyToRegular(texts, irregular);
        StringInput in = StringInput.of(texts);
        return irregular.isEmpty() ? mapped : Kernels.joinedStrings(texts.rowCount(), (row, out) -> {
            if (irregular.get(row)) {
                out.put(apply(in.string(row)));
            } else {
                out.put(mapped.bytes(), mapped.startAt(row), mapped.lengthAt(row));
            }
        });
    }

    /**
     * A copy in which every character keeps its place.
     *
     * @param irregular gets the rows that are not right in the copy, because a letter changes its length or depends on its neighbours
     */
    StringColumn applyToRegular(Column texts, BitSet irregular) {
        StringInput in = StringInput.of(Columns.full(texts));
        StringColumn copy = (StringColumn) (this == LOWER ? AsciiCase.lowerColumn(in, texts.rowCount())
                : AsciiCase.upperColumn(in, texts.rowCount()));
        byte[] b = copy.bytes();
        int row = 0;
        for (int at = Utf8.afterAscii(b, 0, b.length); at < b.length; at = Utf8.afterAscii(b, at, b.length)) {
            while (copy.endAt(row) <= at) {
                row++;
            }
            for (int end = copy.endAt(row); at < end && b[at] < 0;) {
                int size = Utf8.sequence(b, at, end);
                if (size > 0 && !replace(b, at, size)) {
                    irregular.set(row);
                }
                at += Math.max(1, size);
            }
        }
        return copy;
    }

    /** Returns false for an irregular character. */
    private boolean replace(byte[] b, int at, int size) {
        int point = Utf8.point(b, at, size);
        if (point > Character.MAX_VALUE) {
            return !Character.isLetter(point);
        }
        char other = known[point];
        if (other == UNKNOWN) {
            String text = apply(Character.toString(point));
            boolean isRegular = text.length() == 1 && ByteText.encode(text).length == size && point != CAPITAL_SIGMA;
            other = isRegular ? text.charAt(0) : IRREGULAR;
            known[point] = other;
        }
        if (other == IRREGULAR) {
            return false;
        }
        if (size == 2) {
            b[at] = (byte) (0xC0 | other >> 6);
        } else {
            b[at] = (byte) (0xE0 | other >> 12);
            b[at + 1] = (byte) (0x80 | other >> 6 & 0x3F);
        }
        b[at + size - 1] = (byte) (0x80 | other & 0x3F);
        return true;
    }
}
