package io.millrace.formats.layout;

import io.millrace.values.column.ByteText;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import java.util.Arrays;

/** Fixed text between values. Immutable. */
public final class Delimiter {
    public static final Delimiter EMPTY = new Delimiter("", false);

    private final String text;
    private final byte[] bytes;
    private final boolean ignoresSpaces;

    Delimiter(String text, boolean ignoresSpaces) {
        this.text = ignoresSpaces ? text.strip() : text;
        // A delimiter of white space alone is still needed to find the end of a field.
        this.bytes = ByteText.encode(this.text.isEmpty() ? text : this.text);
        this.ignoresSpaces = ignoresSpaces;
    }

    public boolean isEmpty() {
        return bytes.length == 0;
    }

    /** The position behind it, or -1 if it is not at {@code p}. */
    public int after(byte[] b, int p, int end) {
        if (!ignoresSpaces) {
            return FieldText.after(bytes, b, p, end);
        }
        int q = JsonScan.skipSpace(b, p, end);
        q = text.isEmpty() ? q : FieldText.after(bytes, b, q, end);
        return q < 0 ? q : JsonScan.skipSpace(b, q, end);
    }

    public int expect(byte[] b, int p, int end) {
        int q = after(b, p, end);
        if (q < 0) {
            throw ParseFailure.expected(text, b, p, end);
        }
        return q;
    }

    /** As {@link #expect}, but the input's last line may lack its line feed. */
    public int expectRowEnd(byte[] b, int p, int end) {
        return text.endsWith("\n") && Arrays.equals(bytes, 0, bytes.length - 1, b, p, end) ? end : expect(b, p, end);
    }

    public boolean startsAt(byte[] b, int p, int end) {
        return !isEmpty() && FieldText.after(bytes, b, p, end) >= 0;
    }

    /** Its next position, or {@code end}. */
    int find(byte[] b, int p, int end) {
        int q = Math.min(p, end);
        while (q < end && !startsAt(b, q, end)) {
            q++;
        }
        return q;
    }

    /** For the delimiter that ends a row: where the row ends that failed at {@code p}. Always behind {@code rowStart}. */
    public int resync(Delimiter betweenRows, byte[] b, int rowStart, int p, int end) {
        if (isEmpty()) {
            return betweenRows.find(b, Math.max(p, rowStart + 1), end);
        }
        return Math.min(end, find(b, Math.max(p, rowStart), end) + bytes.length);
    }

    public Delimiter or(Delimiter ifEmpty) {
        return isEmpty() ? ifEmpty : this;
    }

    public void write(ByteSink out) {
        out.put(bytes);
    }
}
