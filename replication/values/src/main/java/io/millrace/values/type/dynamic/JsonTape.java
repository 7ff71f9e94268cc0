package io.millrace.values.type.dynamic;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import java.util.Arrays;

/**
 * One parsed value as a list of nodes in the order of the text. Node 0 is the whole. The first child of a node comes right after it, and
 * the children of an object are keys and values by turns. Reused from value to value. Owned by one thread.
 */
final class JsonTape {
    /** A level of text makes at most two levels of a packed value. */
    private static final int MAX_DEPTH = 128;
    /** Start in the text, end in the text, next node. */
    private static final int NODE_INTS = 3;

    private final ReadContext context;
    private final int maxDepth;
    private int[] nodes = new int[16 * NODE_INTS];
    private int nodeCount;
    private boolean isSql;
    private int limit;
    /** Whether any string on the tape has an escape. If none has, strings need not be read a second time. */
    private boolean hasEscapes;
    byte[] bytes = new byte[0];
    /** What {@link #load} found. */
    byte[] text = bytes;
    int textFrom;
    int textEnd;

    JsonTape(ReadContext context) {
        this.context = context;
        this.maxDepth = Math.min(MAX_DEPTH, context.settings.count(FormatSetting.INPUT_FORMAT_JSON_MAX_DEPTH));
    }

    /**
     * Returns the position after the value.
     *
     * @param asSql whether the text is a SQL literal: single quotes, NULL in any case, no objects
     */
    int parse(byte[] b, int p, int end, boolean asSql) {
        bytes = b;
        limit = end;
        isSql = asSql;
        nodeCount = 0;
        hasEscapes = false;
        return value(p, 0);
    }

    int from(int node) {
        return nodes[node * NODE_INTS];
    }

    int end(int node) {
        return nodes[node * NODE_INTS + 1];
    }

    /** The node after this one and all its children. */
    int next(int node) {
        return nodes[node * NODE_INTS + 2];
    }

    int childCount(int node) {
        int count = 0;
        for (int child = node + 1; child < next(node); child = next(child)) {
            count++;
        }
        return count;
    }

    JsonKind kind(int node) {
        byte first = bytes[from(node)];
        return first == '\'' ? JsonKind.STRING : first == 'N' ? JsonKind.NULL : JsonKind.of(first);
    }

    /** Points {@link #text} at the characters of a string, or at any other node as it is written. */
    void load(int node) {
        int p = from(node);
        if (bytes[p] == '"' && !hasEscapes) {
            show(bytes, p + 1, end(node) - p - 2);
        } else if (bytes[p] == '"') {
            context.json.read(bytes, p, limit);
            show(context.json.source, context.json.from, context.json.length);
        } else if (bytes[p] == '\'') {
            context.field.quoted(bytes, p, limit);
            show(context.field.source, context.field.from, context.field.length);
        } else {
            show(bytes, p, end(node) - p);
        }
    }

    void show(byte[] source, int from, int length) {
        text = source;
        textFrom = from;
        textEnd = from + length;
    }

    /** Writes a node without the white space between its tokens. */
    void minify(int node, ByteSink out) {
        boolean isObject = kind(node) == JsonKind.OBJECT;
        if (!isObject && kind(node) != JsonKind.ARRAY) {
            out.put(bytes, from(node), end(node) - from(node));
            return;
        }
        out.put(isObject ? '{' : '[');
        for (int child = node + 1, i = 0; child < next(node); child = next(child), i++) {
            if (i > 0) {
                out.put(isObject && i % 2 == 1 ? ':' : ',');
            }
            minify(child, out);
        }
        out.put(isObject ? '}' : ']');
    }

    /** A failure of a well-formed value. */
    ParseFailure refuse(int node, String why) {
        return new ParseFailure(ErrorCode.INCORRECT_DATA,
                "The JSON value " + ParseFailure.shown(bytes, from(node), end(node), 80) + " " + why, end(0));
    }

    private int value(int p, int depth) {
        int slot = nodeCount++ * NODE_INTS;
        if (slot + NODE_INTS > nodes.length) {
            nodes = Arrays.copyOf(nodes, Allowance.grownLength(nodes.length, 0, 4));
        }
        int end = isSql ? literal(p, depth) : switch (peek(p)) {
            case '"' -> string(p);
            case '{' -> children(p, '}', depth + 1);
            case 'n' -> word("null", p);
            default -> common(p, depth);
        };
        nodes[slot] = p;
        nodes[slot + 1] = end;
        nodes[slot + 2] = nodeCount;
        return end;
    }

    private int literal(int p, int depth) {
        int afterNull = FieldText.afterWord("null", bytes, p, limit);
        return afterNull >= 0 ? afterNull : peek(p) == '\'' ? context.field.quoted(bytes, p, limit) : common(p, depth);
    }

    private int common(int p, int depth) {
        return switch (peek(p)) {
            case '[' -> children(p, ']', depth + 1);
            case 't' -> word("true", p);
            case 'f' -> word("false", p);
            default -> number(p);
        };
    }

    private int children(int p, char close, int depth) {
        if (depth > maxDepth) {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA, "JSON is nested more than " + maxDepth + " levels deep",
                    p);
        }
        int q = skipSpace(p + 1);
        if (peek(q) == close) {
            return q + 1;
        }
        while (true) {
            if (close == '}') {
                expect('"', q);
                q = skipSpace(expect(':', skipSpace(value(q, depth))));
            }
            q = skipSpace(value(q, depth));
            if (peek(q) != ',') {
                return expect(close, q);
            }
            q = skipSpace(q + 1);
        }
    }

    private int string(int p) {
        int q = JsonScan.quoteOrBackslash(bytes, p + 1, limit);
        while (peek(q) == '\\') {
            hasEscapes = true;
            q = JsonScan.quoteOrBackslash(bytes, escape(q + 1), limit);
        }
        return expect('"', q);
    }

    private int escape(int p) {
        if ("\"\\/bfnrtu".indexOf(peek(p)) < 0) {
            throw expected("an escape sequence", p);
        }
        int end = peek(p) == 'u' ? p + 5 : p + 1;
        for (int q = p + 1; q < end; q++) {
            if (Character.digit(peek(q), 16) < 0) {
                throw expected("a hexadecimal digit", q);
            }
        }
        return end;
    }

    private int word(String word, int p) {
        for (int i = 0; i < word.length(); i++) {
            if (peek(p + i) != word.charAt(i)) {
                throw expected(word, p + i);
            }
        }
        return p + word.length();
    }

    private int number(int p) {
        int q = peek(p) == '-' ? p + 1 : p;
        q = peek(q) == '0' ? q + 1 : digits(q, "a value");
        if (peek(q) == '.') {
            q = digits(q + 1, "a digit");
        }
        if (peek(q) == 'e' || peek(q) == 'E') {
            q = digits(peek(q + 1) == '+' || peek(q + 1) == '-' ? q + 2 : q + 1, "a digit");
        }
        return q;
    }

    private int digits(int p, String what) {
        int q = p;
        while (JsonScan.isDigit(peek(q))) {
            q++;
        }
        if (q == p) {
            throw expected(what, p);
        }
        return q;
    }

    private byte peek(int p) {
        return p < limit ? bytes[p] : 0;
    }

    private int skipSpace(int p) {
        return JsonScan.skipSpace(bytes, p, limit);
    }

    private int expect(char c, int p) {
        if (peek(p) != c) {
            throw expected("'" + c + "'", p);
        }
        return p + 1;
    }

    ParseFailure expected(String what, int p) {
        return new ParseFailure(ErrorCode.INCORRECT_DATA,
                "Cannot parse JSON: expected " + what
                        + (p >= limit ? " at the end" : " before '" + ParseFailure.shown(bytes, p, limit, 80) + "'"),
                p);
    }
}
