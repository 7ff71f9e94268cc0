package io.millrace.sql.function.string;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.text.ByteSink;
import java.util.Base64;

/** Base64 of RFC 4648, without an array for each row or an exception for each bad one. */
final class Base64Text {
    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    /** The JDK uses vector instructions only in a method that has been called very often, so it gets a long text in small chunks. */
    private static final int CHUNK_GROUPS = 128;
    /** The six bits of each letter; -1 for other bytes. */
    private static final byte[] BITS = new byte[256];

    static {
        for (int value = 0; value < BITS.length; value++) {
            BITS[value] = (byte) ALPHABET.indexOf(value);
        }
    }

    private Base64Text() {}

    /** Each row is filled up to whole groups of three bytes, so that all rows can be encoded as one text. */
    static Column encode(StringInput texts, int rowCount) {
        int[] offsets = new int[rowCount + 1];
        long groupCount = 0;
        for (int row = 0; row < rowCount; row++) {
            groupCount += Math.ceilDiv(texts.length(row), 3);
            offsets[row + 1] = (int) (4 * groupCount);
        }
        byte[] letters = new byte[Allowance.arrayLength(4 * groupCount, 1)];
        byte[] groups = new byte[Allowance.arrayLength(3 * groupCount, 1)];
        for (int row = 0; row < rowCount; row++) {
            System.arraycopy(texts.bytes(), texts.start(row), groups, offsets[row] / 4 * 3, texts.length(row));
        }
        byte[] chunk = new byte[3 * CHUNK_GROUPS];
        byte[] encoded = new byte[4 * CHUNK_GROUPS];
        for (int group = 0; group < groupCount; group += CHUNK_GROUPS) {
            int count = (int) Math.min(CHUNK_GROUPS, groupCount - group);
            System.arraycopy(groups, 3 * group, chunk, 0, 3 * count);
            Base64.getEncoder().encode(chunk, encoded);
            System.arraycopy(encoded, 0, letters, 4 * group, 4 * count);
        }
        for (int row = 0; row < rowCount; row++) {
            for (int missing = Math.floorMod(-texts.length(row), 3); missing > 0; missing--) {
                letters[offsets[row + 1] - missing] = '=';
            }
        }
        return new StringColumn(letters, offsets, 0, rowCount);
    }

    /** Returns false, with nothing written, if the text is not Base64. It may lack its padding. */
    static boolean decode(byte[] b, int from, int end, ByteSink out) {
        int lettersEnd = end;
        while ((end - from) % 4 == 0 && lettersEnd > Math.max(from, end - 2) && b[lettersEnd - 1] == '=') {
            lettersEnd--;
        }
        int start = out.length();
        // A byte that is no letter makes it negative.
        int seen = (lettersEnd - from) % 4 == 1 ? -1 : 0;
        int at = from;
        for (; at <= lettersEnd - 4; at += 4) {
            int bits = BITS[b[at] & 0xFF] << 18 | BITS[b[at + 1] & 0xFF] << 12 | BITS[b[at + 2] & 0xFF] << 6
                    | BITS[b[at + 3] & 0xFF];
            seen |= bits;
            out.putWord(Integer.reverseBytes(bits << 8), 3);
        }
        int bits = 0;
        for (int i = at; i < lettersEnd; i++) {
            bits |= BITS[b[i] & 0xFF] << 18 - 6 * (i - at);
        }
        out.putWord(Integer.reverseBytes(bits << 8), (lettersEnd - at) * 3 / 4);
        if ((seen | bits) < 0) {
            out.truncate(start);
            return false;
        }
        return true;
    }
}
