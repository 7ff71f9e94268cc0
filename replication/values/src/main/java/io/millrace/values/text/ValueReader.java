package io.millrace.values.text;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/**
 * Reads values of one type into one builder, in each of the notations that formats use. Every method appends exactly one value and
 * returns the position after it, or throws {@link ParseFailure}. Owned by the thread of its decoder.
 */
public abstract class ValueReader {
    public final ReadContext context;
    public ColumnBuilder to;
    /**
     * Set by reading MySQL's zero date, which says that there is no date: the value is the type's zero then, or NULL where that may be. The
     * caller that reads it clears it.
     */
    public boolean isAbsent;

    private final Supplier<String> typeName;

    /** @param typeName is asked late, because the text of a nested type is costly to make */
    public ValueReader(ReadContext context, ColumnBuilder to, Supplier<String> typeName) {
        this.context = context;
        this.to = to;
        this.typeName = typeName;
    }

    /** Directs values to another builder of the same shape. */
    public void bind(ColumnBuilder target) {
        to = target;
    }

    /** From now on a named tuple reports the keys that {@link #json} skips, and so do the tuples that are its elements. */
    public void tellSkippedKeys(SkippedKeys listener) {}

    /** What JSON's {@code null} becomes where a column cannot hold NULL, and what an omitted field becomes. */
    public void appendDefault() {
        to.appendDefault();
    }

    /** The value's plain text, without quotes; stops at the first byte that is not its own. */
    public abstract int bare(byte[] b, int p, int end);

    public abstract int json(byte[] b, int p, int end);

    /** As in a SQL literal, or inside an array. */
    public abstract int quoted(byte[] b, int p, int end);

    /** As a tab-separated field. */
    public int escaped(byte[] b, int p, int end) {
        return bare(b, p, end);
    }

    /** As a tab-separated field whose strings have no escapes. */
    public int raw(byte[] b, int p, int end) {
        return escaped(b, p, end);
    }

    /** As a CSV field, quotes optional. */
    public int csv(byte[] b, int p, int end) {
        if (p >= end) {
            throw ParseFailure.afterEnd(p);
        }
        byte quote = b[p];
        if (quote != '"' && quote != '\'') {
            return bare(b, p, end);
        }
        return JsonScan.expect((char) quote, b, bare(b, p + 1, end), end);
    }

    /** The value's whole text, as CAST takes it. */
    public void whole(byte[] b, int from, int endExclusive) {
        int p;
        try {
            p = bare(b, from, endExclusive);
        } catch (ParseFailure e) {
            throw context.tellsWhy && saysType() ? e.with("Cannot parse " + typeName() + " from String"
                    + (e.code() == ErrorCode.ATTEMPT_TO_READ_AFTER_EOF ? ", because value is too short" : "")) : e;
        }
        if (p != endExclusive) {
            throw context.tellsWhy ? notWhole(b, from, p, endExclusive) : ParseFailure.untold(p);
        }
    }

    /**
     * As {@link #whole}, for a caller that does not ask why a text is no value. A reader overrides it to refuse the usual bad texts without
     * the cost of an exception.
     *
     * @return false, with nothing appended, if the text is no value; a {@link ParseFailure} means the same
     */
    public boolean tryWhole(byte[] b, int from, int endExclusive) {
        whole(b, from, endExclusive);
        return true;
    }

    /**
     * A value as JSONExtract takes it. The text of a string comes without quotes and escapes; {@code kind} is never NULL.
     *
     * @return false, with nothing appended, if the value does not fit; a {@link ParseFailure} means the same
     */
    public boolean extract(JsonKind kind, byte[] b, int from, int endExclusive) {
        whole(b, from, endExclusive);
        return true;
    }

    /** Whether a failing CAST names the type. */
    public boolean saysType() {
        return false;
    }

    /** What a failing CAST advises. */
    public String advice() {
        return "";
    }

    /** As RowBinary. */
    public abstract int binary(byte[] b, int p, int end);

    /** Whether the type is String, for which an empty field is a value like any other. */
    public boolean isOfString() {
        return false;
    }

    /** The type's name for errors. */
    public final String typeName() {
        return typeName.get();
    }

    public final ParseFailure notWhole(byte[] b, int from, int p, int end) {
        String text = new String(b, from, end - from, StandardCharsets.UTF_8);
        String parsed = new String(b, from, p - from, StandardCharsets.UTF_8);
        return new ParseFailure(ErrorCode.CANNOT_PARSE_TEXT,
                "Cannot parse string '" + ParseFailure.escaped(text) + "' as "
                        + typeName() + ": syntax error "
                        + (p == from ? "at begin of string"
                                : "at position " + (p - from)
                                        + " (parsed just '" + ParseFailure.escaped(parsed) + "')")
                        + advice(),
                p);
    }

    /** Little-endian bytes as a long, sign-extended from {@code width}. */
    public static long littleEndian(byte[] b, int p, int end, int width) {
        if (p + width > end) {
            throw allData(p, end, width);
        }
        long bits = b[p + width - 1];
        for (int i = width - 2; i >= 0; i--) {
            bits = bits << 8 | b[p + i] & 0xFF;
        }
        return bits;
    }

    public static ParseFailure allData(int p, int end, int width) {
        return new ParseFailure(ErrorCode.CANNOT_READ_ALL_DATA, "Cannot read all data. Bytes read: " + (end - p)
                + ". Bytes expected: " + width + ".", end);
    }
}
