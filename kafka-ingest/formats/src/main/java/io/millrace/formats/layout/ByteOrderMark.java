package io.millrace.formats.layout;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ParseFailure;

/** The mark that programs write before text to say how it is encoded. Stateless. */
public final class ByteOrderMark {
    private ByteOrderMark() {}

    /** The position after UTF-8's mark, or {@code p} when there is none; that of UTF-16 is refused, or else it would be read as text. */
    public static int skip(byte[] b, int p, int end) {
        if (end - p >= 3 && b[p] == (byte) 0xEF && b[p + 1] == (byte) 0xBB && b[p + 2] == (byte) 0xBF) {
            return p + 3;
        }
        if (end - p >= 2 && (b[p] == (byte) 0xFF && b[p + 1] == (byte) 0xFE
                || b[p] == (byte) 0xFE && b[p + 1] == (byte) 0xFF)) {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA,
                    "The data begin with the byte order mark of UTF-16, and only UTF-8 is read. Convert them first", p);
        }
        return p;
    }
}
