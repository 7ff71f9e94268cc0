package io.millrace.sql.json;

import static io.millrace.sql.json.JsonSkipper.afterColon;
import static io.millrace.sql.json.JsonSkipper.afterSpace;

import io.millrace.values.text.ByteSink;
import io.millrace.values.text.JsonScan;
import java.util.Arrays;

/**
 * Walks one JSON text in place: finds members and elements, tells where values start and end, checks the whole for
 * well-formedness. Used by one thread; reused from text to text.
 */
public final class JsonCursor {
    private final JsonSkipper skipper = new JsonSkipper();
    private final ByteSink name = new ByteSink(64);
    private byte[] bytes = new byte[0];
    private int end;
    private int valueFrom;
    private int valueEnd;

    /** @return whether the range is one JSON value and nothing else; the value is then the current one */
    public boolean open(byte[] source, int start, int endExclusive) {
        bytes = source;
        end = endExclusive;
        valueFrom = afterSpace(source, start, endExclusive);
        valueEnd = skipper.afterValue(source, valueFrom, endExclusive, 0);
        return valueEnd != JsonSkipper.INVALID && afterSpace(source, valueEnd, endExclusive) == endExclusive;
    }

    /**
     * Goes to a value that a {@link MemberSearch} has found in this text, which is not checked again.
     *
     * @return whether there is one
     */
    @SuppressWarnings("ReferenceEquality") // the collector makes the store of a reference dearer than this comparison
    public boolean open(byte[] source, int start, int endExclusive, long span) {
        if (bytes != source) {
            bytes = source;
        }
        end = endExclusive;
        enter(start + JsonSpan.from(span), start + JsonSpan.endExclusive(span));
        return JsonSpan.isFound(span);
    }

    public int valueFrom() {
        return valueFrom;
    }

    public int valueEnd() {
        return valueEnd;
    }

    public byte[] bytes() {
        return bytes;
    }

    /** The current value's first byte: one of <code>{ [ " t f n</code>, a minus or a digit. */
    public byte kind() {
        return bytes[valueFrom];
    }

    /** Makes a range found by {@link #forEach} the current value. */
    public void enter(int start, int stop) {
        valueFrom = start;
        valueEnd = stop;
    }

    /** @return whether the current value is an object with such a member, which is then the current one */
    public boolean member(byte[] key, int keyFrom, int keyEnd) {
        if (kind() != '{') {
            return false;
        }
        for (int at = afterSpace(bytes, valueFrom + 1, end); bytes[at] != '}';) {
            int nameEnd = skipper.afterString(bytes, at, end) - 1;
            int start = afterColon(bytes, nameEnd + 1, end);
            int stop = skipper.afterValue(bytes, start, end, 0);
            if (isName(at + 1, nameEnd, key, keyFrom, keyEnd)) {
                enter(start, stop);
                return true;
            }
            at = afterComma(stop);
        }
        return false;
    }

    /** From the end of a value, returns the start of the next member or element, or the closing bracket. */
    private int afterComma(int stop) {
        int at = afterSpace(bytes, stop, end);
        return bytes[at] == ',' ? afterSpace(bytes, at + 1, end) : at;
    }

    private boolean isName(int nameFrom, int nameEnd, byte[] key, int keyFrom, int keyEnd) {
        if (!hasEscape(nameFrom, nameEnd)) {
            return nameEnd - nameFrom == keyEnd - keyFrom
                    && Arrays.equals(bytes, nameFrom, nameEnd, key, keyFrom, keyEnd);
        }
        name.clear();
        unescape(nameFrom, nameEnd, name);
        return Arrays.equals(name.array(), 0, name.length(), key, keyFrom, keyEnd);
    }

    /** The number of a member's name among some, or {@link MemberNames#NONE}. */
    int find(MemberNames names, int nameFrom, int nameEnd) {
        if (!hasEscape(nameFrom, nameEnd)) {
            return names.find(bytes, nameFrom, nameEnd);
        }
        name.clear();
        unescape(nameFrom, nameEnd, name);
        return names.find(name.array(), 0, name.length());
    }

    /** For the characters between two quotes. */
    boolean hasEscape(int start, int stop) {
        return JsonScan.quoteOrBackslash(bytes, start, stop) < stop;
    }

    /** What is told of each element or member. */
    public interface Visitor {
        /** @param nameFrom start of the member's name inside its quotes, -1 in an array */
        void visit(int nameFrom, int nameEnd, int start, int stop);
    }

    /** Visits the current array's elements or object's members. @return how many there are, -1 for anything else */
    public int forEach(Visitor visitor) {
        boolean isObject = kind() == '{';
        if (!isObject && kind() != '[') {
            return -1;
        }
        int count = 0;
        for (int at = afterSpace(bytes, valueFrom + 1, end); bytes[at] != '}' && bytes[at] != ']'; count++) {
            int nameEnd = isObject ? skipper.afterString(bytes, at, end) - 1 : -1;
            int start = isObject ? afterColon(bytes, nameEnd + 1, end) : at;
            int stop = skipper.afterValue(bytes, start, end, 0);
            visitor.visit(isObject ? at + 1 : -1, nameEnd, start, stop);
            at = afterComma(stop);
        }
        return count;
    }

    /** The number of elements or members; -1 if the current value is neither an array nor an object. */
    public int count() {
        return forEach((_, _, _, _) -> {});
    }

    /** The element (or member's value) at a place from 1, or from the end when negative. @return whether there is one */
    public boolean element(long index) {
        boolean isObject = kind() == '{';
        if (index == 0 || (!isObject && kind() != '[')) {
            return false;
        }
        long before = index > 0 ? index - 1 : count() + index;
        for (int at = afterSpace(bytes, valueFrom + 1, end); before >= 0 && bytes[at] != '}' && bytes[at] != ']';) {
            int start = isObject ? afterColon(bytes, skipper.afterString(bytes, at, end), end) : at;
            int stop = skipper.afterValue(bytes, start, end, 0);
            if (before-- == 0) {
                enter(start, stop);
                return true;
            }
            at = afterComma(stop);
        }
        return false;
    }

    /** The current value without white space between its tokens, and with only the escapes that JSON needs. */
    public void minified(ByteSink out) {
        JsonStrings.minify(bytes, valueFrom, valueEnd, false, out);
    }

    /** As {@link #minified}, but strings are spelled as in the JSON formats, which also escape U+2028 and U+2029. */
    public void raw(ByteSink out) {
        JsonStrings.minify(bytes, valueFrom, valueEnd, true, out);
    }

    /** The current string's characters. */
    public void string(ByteSink out) {
        unescape(valueFrom + 1, valueEnd - 1, out);
    }

    /** Characters between quotes, escapes resolved. */
    public void unescape(int start, int stop, ByteSink out) {
        JsonStrings.unescape(bytes, start, stop, out);
    }
}
