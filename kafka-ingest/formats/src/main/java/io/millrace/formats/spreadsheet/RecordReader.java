package io.millrace.formats.spreadsheet;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Cuts UTF-8 text into records and their cells. The cells of a record are valid until the next is read. Owned by one thread. */
abstract class RecordReader {
    static final int MAX_COLUMNS = 10_000;
    static final int MAX_RECORD_BYTES = 32 << 20;
    /** What {@link #parse} answers when the record may go on behind {@link #end}. */
    static final int MORE = -1;
    static final int NO_RECORD = -2;

    enum CellKind {
        ABSENT, BARE, QUOTED,
        /** The text of {@code ="00123"}, which is how exports keep a spreadsheet from making a number of it. */
        FORMULA, JSON_STRING, JSON_WORD, JSON_NESTED
    }

    private final Supplier<byte[]> chunks;
    byte[] bytes = new byte[0];
    /** Where the next record begins. */
    int position;
    int end;
    boolean isAtEnd;
    /** Where the record begins, and the one after it; from 1. */
    long line;
    long nextLine = 1;
    int count;
    int[] from = new int[16];
    int[] to = new int[16];
    CellKind[] kinds = new CellKind[16];

    RecordReader(Supplier<byte[]> chunks) {
        this.chunks = chunks;
    }

    /** Reads the record at {@link #position} and returns its end. Must change no byte before it knows that the record is whole. */
    abstract int parse();

    /** The likely cause of a record that is too long, for the error message. */
    abstract String tooLong();

    final boolean next() {
        int after = parse();
        while (after == MORE) {
            if (end - position > MAX_RECORD_BYTES) {
                throw at(nextLine, position)
                        .error("begins a row of more than " + (MAX_RECORD_BYTES >> 20) + " MiB. " + tooLong());
            }
            readMore(position);
            after = parse();
        }
        position = Math.max(position, after);
        return after != NO_RECORD;
    }

    /** At least doubles what is there, so that a long record is parsed only a few times. */
    final void readMore(int keepFrom) {
        System.arraycopy(bytes, keepFrom, bytes, 0, end - keepFrom);
        position -= keepFrom;
        end -= keepFrom;
        int wanted = 2 * end;
        do {
            byte[] chunk = chunks.get();
            isAtEnd = chunk.length == 0;
            if (end + chunk.length > bytes.length) {
                bytes = Arrays.copyOf(bytes, wanted + 2 * chunk.length);
            }
            System.arraycopy(chunk, 0, bytes, end, chunk.length);
            end += chunk.length;
        } while (!isAtEnd && end < wanted);
    }

    final void set(int cell, int start, int stop, CellKind kind) {
        if (cell >= from.length) {
            if (cell >= MAX_COLUMNS) {
                throw at(nextLine, position).error("makes more than " + MAX_COLUMNS + " columns, which is the limit");
            }
            int length = Math.min(2 * cell, MAX_COLUMNS);
            from = Arrays.copyOf(from, length);
            to = Arrays.copyOf(to, length);
            kinds = Arrays.copyOf(kinds, length);
        }
        from[cell] = start;
        to[cell] = stop;
        kinds[cell] = kind;
    }

    /** The text from a position to the end of its line. */
    final Excerpt at(long lineNumber, int p) {
        int q = p;
        while (q < end && q - p < 400 && bytes[q] != '\n' && bytes[q] != '\r') {
            q++;
        }
        return new Excerpt(lineNumber, "", new String(bytes, p, q - p, StandardCharsets.UTF_8));
    }

    final boolean isEmpty(int cell) {
        return cell >= count || from[cell] == to[cell];
    }

    final String text(int cell) {
        return isEmpty(cell) ? "" : new String(bytes, from[cell], to[cell] - from[cell], StandardCharsets.UTF_8);
    }

    final List<String> texts() {
        return IntStream.range(0, count).mapToObj(this::text).toList();
    }

    /** Whether the cell is {@code \N}, as databases write NULL, or one of the user's words for it. */
    final boolean isNull(int cell, List<byte[]> words) {
        int p = from[cell];
        if (to[cell] - p == 2 && bytes[p] == '\\' && bytes[p + 1] == 'N' && kinds[cell] == CellKind.BARE) {
            return true;
        }
        for (int i = 0; i < words.size(); i++) {
            if (Arrays.equals(bytes, p, to[cell], words.get(i), 0, words.get(i).length)) {
                return true;
            }
        }
        return false;
    }
}
