package io.millrace.formats.spreadsheet;

import io.millrace.formats.layout.ByteOrderMark;
import java.util.BitSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lines of cells with a separator between them. A line may end with LF, CRLF or CR. Spaces around a cell are not its own. */
final class DelimitedRecords extends RecordReader {
    /** As a separator or a quote. No byte is equal to it. */
    static final int NONE = 256;

    /** @param hasEscapes whether a backslash changes the meaning of the next character */
    record Dialect(int separator, int quote, boolean hasEscapes) {}

    private final int separator;
    private final int quote;
    private final boolean hasEscapes;
    private final boolean[] endsCell = new boolean[256];
    private final BitSet toUnescape = new BitSet();
    private int innerLines;
    /** A cell of this record that begins with a quote but is not in quotes, and was taken as it stands. */
    @Nullable
    Excerpt strayQuote;
    boolean sawCrLf;
    boolean sawCr;
    boolean sawPadding;

    DelimitedRecords(Supplier<byte[]> chunks, Dialect dialect) {
        super(chunks);
        this.separator = dialect.separator();
        this.quote = dialect.quote();
        this.hasEscapes = dialect.hasEscapes();
        endsCell['\n'] = true;
        endsCell['\r'] = true;
        endsCell[separator == NONE ? '\n' : separator] = true;
    }

    @Override
    String tooLong() {
        return "If a quote in it is never closed, say none with " + LoadOption.QUOTE.shown();
    }

    @Override
    int parse() {
        if (position == end) {
            return isAtEnd ? NO_RECORD : MORE;
        }
        byte[] b = bytes;
        count = 0;
        innerLines = 0;
        strayQuote = null;
        toUnescape.clear();
        // Files that were joined still have their byte order marks.
        int p = (b[position] == (byte) 0xEF ? ByteOrderMark.skip(b, position, end) : position) - 1;
        do {
            p = cell(b, afterBlanks(b, p + 1));
            if (p + 1 >= end && !isAtEnd) {
                return MORE;
            }
            count++;
        } while (p < end && b[p] == separator);
        for (int cell = toUnescape.nextSetBit(0); cell >= 0; cell = toUnescape.nextSetBit(cell + 1)) {
            unescape(cell);
            unwrapFormula(cell);
        }
        line = nextLine;
        nextLine += 1 + innerLines;
        if (p < end && b[p] == '\r') {
            boolean isPair = p + 1 < end && b[p + 1] == '\n';
            sawCrLf |= isPair;
            sawCr |= !isPair;
            p += isPair ? 1 : 0;
        }
        return Math.min(p + 1, end);
    }

    /** Returns where the separator or the end of the line stands. */
    private int cell(byte[] b, int start) {
        if (start < end && b[start] == quote) {
            int after = quoted(b, start);
            if (after >= 0) {
                return after;
            }
            strayQuote = at(nextLine + innerLines, start);
        }
        if (start + 1 < end && b[start] == '=' && b[start + 1] == quote) {
            int after = quoted(b, start + 1); // its text may have the separator
            if (after >= 0) {
                if (after < end || isAtEnd) { // else the cell is not complete, and is parsed again
                    kinds[count] = CellKind.FORMULA;
                }
                return after;
            }
        }
        int p = start;
        if (hasEscapes) {
            p = afterEscaped(b, p);
        }
        while (p < end && !endsCell[b[p] & 0xFF]) {
            p++;
        }
        int stop = p;
        while (stop > start && isBlank(b[stop - 1]) && !toUnescape.get(count)) {
            stop--;
            sawPadding |= p < end || isAtEnd; // else the cell may go on
        }
        set(count, start, stop, CellKind.BARE);
        return p;
    }

    private int afterEscaped(byte[] b, int start) {
        int p = start;
        while (p < end && !endsCell[b[p] & 0xFF]) {
            if (b[p] == '\\' && p + 1 < end && b[++p] != 'N') {
                toUnescape.set(count);
                innerLines += b[p] == '\n' ? 1 : 0;
            }
            p++;
        }
        return p;
    }

    /** Negative if the quotes are not around the whole cell. */
    private int quoted(byte[] b, int start) {
        int lines = 0;
        boolean isEscaped = false;
        for (int p = start + 1; p < end; p++) {
            byte c = b[p];
            if (c == '\\' && hasEscapes || c == quote && p + 1 < end && b[p + 1] == quote) {
                isEscaped = true;
                p++;
            } else if (c == quote) {
                int after = afterBlanks(b, p + 1);
                if (after < end && !endsCell[b[after] & 0xFF]) {
                    return -1;
                }
                set(count, start + 1, p, CellKind.QUOTED);
                toUnescape.set(count, isEscaped);
                innerLines += lines;
                return after;
            } else if (c == '\n' || c == '\r' && p + 1 < end && b[p + 1] != '\n') {
                lines++;
            }
        }
        return isAtEnd ? -1 : end;
    }

    private int afterBlanks(byte[] b, int start) {
        int p = start;
        while (p < end && isBlank(b[p])) {
            p++;
            sawPadding = true;
        }
        return p;
    }

    private boolean isBlank(byte c) {
        return (c == ' ' || c == '\t') && c != separator;
    }

    private void unescape(int cell) {
        int written = from[cell];
        for (int p = written; p < to[cell]; p++) {
            byte c = bytes[p];
            if (c == '\\' && hasEscapes && p + 1 < to[cell]) {
                int known = "tnrbf0".indexOf(bytes[++p]);
                c = known < 0 ? bytes[p] : (byte) "\t\n\r\b\f\0".charAt(known);
            } else if (c == quote && kinds[cell] != CellKind.BARE) {
                p++;
            }
            bytes[written++] = c;
        }
        to[cell] = written;
        kinds[cell] = CellKind.QUOTED; // so that \\N is not taken for \N
    }

    /** For a formula that stood in quotes itself. One with further quotes may compute its text, and stays as it is. */
    private void unwrapFormula(int cell) {
        int first = from[cell] + 2;
        if (first < to[cell] && bytes[first - 2] == '=' && bytes[first - 1] == quote) {
            int last = first;
            while (last < to[cell] && bytes[last] != quote) {
                last++;
            }
            if (last == to[cell] - 1) {
                set(cell, first, last, CellKind.FORMULA);
            }
        }
    }

    /** Whether nothing but empty rows, and the end of a code fence, follows this record. */
    boolean isLast() {
        for (int ahead = 0; ahead < MAX_RECORD_BYTES; ahead++) {
            if (position + ahead == end && !isAtEnd) {
                int dropped = from[0];
                readMore(dropped);
                for (int cell = 0; cell < count; cell++) {
                    set(cell, from[cell] - dropped, to[cell] - dropped, kinds[cell]);
                }
            }
            if (position + ahead == end) {
                return true;
            }
            byte c = bytes[position + ahead];
            if (!endsCell[c & 0xFF] && !isBlank(c) && c != quote && c != '`') {
                return false;
            }
        }
        return false;
    }
}
