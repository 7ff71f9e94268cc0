package io.millrace.formats.spreadsheet;

import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.JsonText;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * JSON objects, one after the other or in an array. Each key has the same cell in all records. Comment lines, code fences and a comma
 * too many are let pass.
 */
final class JsonRecords extends RecordReader {
    private static final Pattern START = Pattern
            .compile("\\s*+(?:(?://|#|```)[^\\r\\n]*+\\s*+){0,100}+(?:\\[\\s*+(?:]\\s*+\\z|\\{)|\\{\\s*+[\"}])");

    private final JsonText strings;
    private final Map<String, Integer> cellsByKey = new HashMap<>();
    private final List<byte[]> rawKeys = new ArrayList<>();
    private final List<String> keys = new ArrayList<>();
    private boolean isInArray;
    private long arrayLine;
    private long skippedLines;

    JsonRecords(Supplier<byte[]> chunks, FormatSettings settings) {
        super(chunks);
        this.strings = new ReadContext(settings).json;
    }

    static boolean begins(String head) {
        return START.matcher(head).lookingAt();
    }

    /** A view of those met so far, by cell. */
    List<String> keys() {
        return Collections.unmodifiableList(keys);
    }

    long skippedLines() {
        return skippedLines;
    }

    @Override
    String tooLong() {
        return "Each row must be an object of its own";
    }

    @Override
    int parse() {
        if (!findObject()) {
            if (isAtEnd && isInArray) {
                throw new Excerpt(arrayLine, "", "[").error("is never closed: the file is cut off");
            }
            return isAtEnd ? NO_RECORD : MORE;
        }
        int after = afterNested(position);
        if (after < 0) {
            if (isAtEnd) {
                throw at(nextLine, position).error("begins an object that is never closed");
            }
            return MORE;
        }
        line = nextLine;
        try {
            members(position + 1, after);
        } catch (ParseFailure e) {
            throw at(line + linesIn(position, e.position()), Math.min(e.position(), end)).error("is not JSON");
        }
        nextLine += linesIn(position, after);
        for (int cell = 0; cell < count; cell++) {
            if (kinds[cell] == CellKind.JSON_STRING) {
                unquote(cell);
            }
        }
        return after;
    }

    /** Moves the position to the next object; false if the bytes end before it. */
    private boolean findObject() {
        for (; position < end; position++) {
            byte c = bytes[position];
            if (c == '{') {
                return true;
            } else if (position + 1 == end && !isAtEnd) {
                return false;
            } else if (c == (isInArray ? ']' : '[')) {
                isInArray = !isInArray;
                arrayLine = nextLine;
            } else if (c == '/' || c == '#' || c == '`') {
                int p = position;
                while (p < end && bytes[p] != '\n' && bytes[p] != '\r') {
                    p++;
                }
                if (p == end && !isAtEnd) {
                    return false;
                }
                skippedLines++;
                position = p - 1;
            } else if (c == ',' || Character.isWhitespace(c)) {
                nextLine += linesIn(position, position + 1);
            } else {
                throw at(nextLine, position).error("is not a JSON object, as the rows before it are");
            }
        }
        return false;
    }

    private int linesIn(int start, int stop) {
        int lines = 0;
        for (int p = start; p < Math.min(stop, end); p++) {
            if (bytes[p] <= '\r' && (bytes[p] == '\n' || bytes[p] == '\r' && (p + 1 == end || bytes[p + 1] != '\n'))) {
                lines++;
            }
        }
        return lines;
    }

    /** Negative if the bytes end before the bracket is closed. */
    private int afterNested(int start) {
        int depth = 0;
        for (int p = start; p < end; p++) {
            byte c = bytes[p];
            if (c == '"') {
                p = afterString(p) - 1;
            } else if (c == '{' || c == '[') {
                depth++;
            } else if ((c == '}' || c == ']') && --depth == 0) {
                return p + 1;
            }
        }
        return -1;
    }

    private int afterString(int start) {
        int p = JsonScan.quoteOrBackslash(bytes, start + 1, end);
        while (p < end && bytes[p] == '\\') {
            p = JsonScan.quoteOrBackslash(bytes, Math.min(p + 2, end), end);
        }
        return Math.min(p + 1, end);
    }

    private void members(int start, int stop) {
        for (int cell = 0; cell < count; cell++) {
            set(cell, 0, 0, CellKind.ABSENT);
        }
        int cell = -1;
        int p = JsonScan.skipSpace(bytes, start, stop);
        while (p < stop - 1) {
            int afterKey = afterString(JsonScan.expect('"', bytes, p, stop) - 1);
            cell = cellOf(p, afterKey, cell + 1);
            if (kinds[cell] != CellKind.ABSENT) {
                throw new Excerpt(line, "", keys.get(cell)).error("is twice a key of one object");
            }
            p = JsonScan.expect(':', bytes, JsonScan.skipSpace(bytes, afterKey, stop), stop);
            p = JsonScan.skipSpace(bytes, value(cell, JsonScan.skipSpace(bytes, p, stop), stop), stop);
            if (p < stop - 1) {
                p = JsonScan.skipSpace(bytes, JsonScan.expect(',', bytes, p, stop), stop);
            }
        }
        var _ = JsonScan.expect('}', bytes, p, stop);
    }

    private int cellOf(int start, int stop, int expected) {
        if (expected < count
                && Arrays.equals(bytes, start, stop, rawKeys.get(expected), 0, rawKeys.get(expected).length)) {
            return expected;
        }
        var _ = strings.read(bytes, start, stop);
        return cellsByKey.computeIfAbsent(
                new String(strings.source, strings.from, strings.length, StandardCharsets.UTF_8), key -> {
                    set(count, 0, 0, CellKind.ABSENT);
                    keys.add(key);
                    rawKeys.add(Arrays.copyOfRange(bytes, start, stop));
                    return count++;
                });
    }

    private int value(int cell, int start, int stop) {
        byte c = bytes[start];
        if (c == '"' || c == '{' || c == '[') {
            int after = c == '"' ? afterString(start) : afterNested(start);
            set(cell, start, after, c == '"' ? CellKind.JSON_STRING : CellKind.JSON_NESTED);
            return after;
        }
        int p = start;
        while (p < stop - 1 && bytes[p] > ' ' && bytes[p] != ',') {
            p++;
        }
        if (p == start) {
            throw ParseFailure.untold(p);
        }
        boolean isNull = p - start == 4 && FieldText.afterWord("null", bytes, start, p) == p;
        set(cell, start, isNull ? start : p, CellKind.JSON_WORD);
        return p;
    }

    private void unquote(int cell) {
        int start = from[cell];
        try {
            var _ = strings.read(bytes, start, to[cell]);
        } catch (ParseFailure e) {
            throw new Excerpt(line, keys.get(cell), text(cell)).error("is not a JSON string: " + e.getMessage());
        }
        System.arraycopy(strings.source, strings.from, bytes, start, strings.length);
        to[cell] = start + strings.length;
    }
}
