package io.millrace.sql.json;

import static io.millrace.sql.json.JsonSkipper.INVALID;
import static io.millrace.sql.json.JsonSkipper.afterColon;
import static io.millrace.sql.json.JsonSkipper.afterSpace;

import io.millrace.values.text.ByteSink;
import io.millrace.values.text.JsonScan;
import java.util.Arrays;

/**
 * Checks a JSON text and finds all paths of a {@link MemberTree} in it, in one pass. It finds what {@link JsonCursor#member} would, step by
 * step: of repeated names only the first counts, even if a later one has the rest of the path. Used by one thread; reused from text to text.
 */
public final class MemberSearch {
    private final MemberTree tree;
    private final JsonSkipper skipper = new JsonSkipper();
    private final ByteSink unescaped = new ByteSink(64);
    /** By node of the tree. */
    private final long[] spans;
    private long flags;
    private int textFrom;
    private boolean hasRepeatedName;

    public MemberSearch(MemberTree tree) {
        this.tree = tree;
        this.spans = new long[tree.nodeCount()];
    }

    /** Reads the next text. */
    public void search(byte[] b, int from, int end) {
        Arrays.fill(spans, JsonSpan.MISSING);
        textFrom = from;
        hasRepeatedName = false;
        int stop = afterValue(MemberTree.ROOT, b, afterSpace(b, from, end), end, 0);
        flags = skipper.takeBrokenEscape() ? JsonSpan.BROKEN_ESCAPE : 0;
        if (stop == INVALID || afterSpace(b, stop, end) != end) {
            Arrays.fill(spans, JsonSpan.MISSING);
        }
    }

    /** The {@link JsonSpan} of a path's value in the last text. */
    public long span(int path) {
        return spans[tree.nodeOf(path)] | flags;
    }

    /** Whether an object of the last text had one of the wanted names twice. */
    boolean hasRepeatedName() {
        return hasRepeatedName;
    }

    /** Whether a cursor in the last text stands on a path's value, and that value is an object. */
    boolean isObjectAt(int path, JsonCursor cursor) {
        return cursor.kind() == '{' && textFrom + JsonSpan.endExclusive(span(path)) == cursor.valueEnd();
    }

    /** Puts a cursor that is in the last text on a path's value, and returns whether there is one. */
    boolean moveTo(int path, JsonCursor cursor) {
        long span = span(path);
        cursor.enter(textFrom + JsonSpan.from(span), textFrom + JsonSpan.endExclusive(span));
        return JsonSpan.isFound(span);
    }

    private int afterValue(int node, byte[] b, int from, int end, int depth) {
        MemberTree.Node wanted = tree.node(node);
        int stop = wanted.children().length > 0 && from < end && b[from] == '{' && depth <= JsonSkipper.MAX_DEPTH
                ? afterObject(wanted, b, from, end, depth)
                : skipper.afterValue(b, from, end, depth);
        spans[node] = JsonSpan.of(from - textFrom, stop - textFrom); // of no use if the value is invalid, and then cleared
        return stop;
    }

    private int afterObject(MemberTree.Node wanted, byte[] b, int from, int end, int depth) {
        int p = afterSpace(b, from + 1, end);
        if (p < end && b[p] == '}') {
            return p + 1;
        }
        while (p < end && b[p] == '"') {
            int nameEnd = JsonScan.quoteOrBackslashOrBeyond(b, p + 1, end);
            int name;
            if (nameEnd < end && b[nameEnd] == '"') {
                name = wanted.names().find(b, p + 1, nameEnd);
            } else {
                int stop = skipper.afterString(b, p, end);
                if (stop == INVALID) {
                    return INVALID;
                }
                nameEnd = stop - 1;
                unescaped.clear();
                JsonStrings.unescape(b, p + 1, nameEnd, unescaped);
                name = wanted.names().find(unescaped.array(), 0, unescaped.length());
            }
            if ((p = afterColon(b, nameEnd + 1, end)) == INVALID) {
                return INVALID;
            }
            if (name != MemberNames.NONE && spans[wanted.children()[name]] == JsonSpan.MISSING) {
                p = afterValue(wanted.children()[name], b, p, end, depth + 1);
            } else {
                hasRepeatedName |= name != MemberNames.NONE;
                p = skipper.afterValue(b, p, end, depth + 1);
            }
            if (p == INVALID || (p = afterSpace(b, p, end)) >= end) {
                return INVALID;
            }
            if (b[p] != ',') {
                return b[p] == '}' ? p + 1 : INVALID;
            }
            p = afterSpace(b, p + 1, end);
        }
        return INVALID;
    }
}
