package io.millrace.sql.function.string;

import io.millrace.values.column.ByteText;
import io.millrace.values.column.ShortBytes;
import io.millrace.values.column.StringInput;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.Digits;
import io.millrace.values.text.JsonScan;
import java.util.List;
import java.util.stream.Stream;

/** A range of a URL's bytes, which each step narrows in place, so that a loop over rows allocates nothing. Owned by one thread. */
final class UrlPart {
    private static final byte[] WWW = ByteText.encode("www.");
    /**
     * Labels under which countries register sites, as in co.uk. ClickHouse has a list of public suffixes instead. This rule never
     * changes, so its results can be stored in keys.
     */
    private static final List<byte[]> CATEGORIES = Stream
            .of("com", "net", "org", "co", "gov", "edu", "mil", "ac", "ne", "or", "go", "gob", "gouv")
            .map(ByteText::encode)
            .toList();
    private static final int MOST_PORT_DIGITS = 5;
    private static final int NO_SCHEME = -1;

    private final StringInput urls;
    private final byte[] b;
    private int from;
    private int end;

    UrlPart(StringInput urls) {
        this.urls = urls;
        this.b = urls.bytes();
    }

    /** Starts again with the whole URL of a row. */
    UrlPart of(int row) {
        return narrow(urls.start(row), urls.end(row));
    }

    void writeTo(ByteSink out) {
        out.put(b, from, end - from);
    }

    private UrlPart narrow(int newFrom, int newEnd) {
        from = newFrom;
        end = newEnd;
        return this;
    }

    private UrlPart nothing() {
        return narrow(from, from);
    }

    UrlPart before(char stop) {
        return narrow(from, TextSearch.until(b, from, end, (byte) stop));
    }

    /** Nothing if the character does not occur. */
    UrlPart after(char start) {
        return narrow(Math.min(end, TextSearch.until(b, from, end, (byte) start) + 1), end);
    }

    UrlPart beforeQuery() {
        return narrow(from, queryStart(b, from, end));
    }

    /** Without its question mark. */
    UrlPart queryAndFragment() {
        int at = queryStart(b, from, end);
        return narrow(at < end && b[at] == '?' ? at + 1 : at, end);
    }

    /** Where the query or the fragment starts, or {@code end}. */
    static int queryStart(byte[] b, int from, int end) {
        return TextSearch.untilAny(b, from, end, '?', '#', '#');
    }

    /** Where a host or a level of a path ends. */
    static int levelEnd(byte[] b, int from, int end) {
        return TextSearch.untilAny(b, from, end, '/', '?', '#');
    }

    /** The place after the first {@code ://}. */
    private int afterScheme() {
        int colon = TextSearch.until(b, from, end, (byte) ':');
        while (colon < end && !(end - colon > 2 && b[colon + 1] == '/' && b[colon + 2] == '/')) {
            colon = TextSearch.until(b, colon + 1, end, (byte) ':');
        }
        return colon < end ? colon + "://".length() : NO_SCHEME;
    }

    UrlPart protocol() {
        int colon = afterScheme() - "://".length();
        boolean isScheme = colon > from && isLetter(b[from]);
        for (int at = from + 1; isScheme && at < colon; at++) {
            isScheme = isLetter(b[at]) || JsonScan.isDigit(b[at]) || b[at] == '+' || b[at] == '.' || b[at] == '-';
        }
        return isScheme ? narrow(from, colon) : nothing();
    }

    private static boolean isLetter(byte value) {
        return (value | 0x20) >= 'a' && (value | 0x20) <= 'z';
    }

    UrlPart authority() {
        int start = afterScheme();
        return start == NO_SCHEME ? nothing() : narrow(start, levelEnd(b, start, end));
    }

    /** Of an authority; 0 if it has none. */
    long port() {
        int colon = TextSearch.lastIndexOf(b, Math.max(from, end - MOST_PORT_DIGITS - 1), end, ':');
        long port = colon < Math.max(from, end - MOST_PORT_DIGITS - 1) ? 0 : Digits.parse(b, colon + 1, end);
        return port >>> Short.SIZE == 0 ? port : 0;
    }

    /** The path and all that follows it. */
    UrlPart pathFull() {
        int start = afterScheme();
        return start == NO_SCHEME ? nothing() : narrow(TextSearch.until(b, start, end, (byte) '/'), end);
    }

    /** What stands before port and path and behind a user's name. Without a dot in it or in that name, there is none. */
    UrlPart host() {
        int scheme = afterScheme();
        int start = scheme != NO_SCHEME ? scheme
                : end - from >= 2 && b[from] == '/' && b[from + 1] == '/' ? from + 2 : from;
        narrow(start, levelEnd(b, start, end));
        int mark = TextSearch.untilAny(b, start, end, '@', ':', ':');
        if (mark < end && b[mark] == '@') {
            narrow(mark + 1, end).before(':');
        } else if (mark < end) {
            // ClickHouse's domain does not look behind a password.
            end = TextSearch.until(b, mark, end, (byte) '@') < end ? start : mark;
        }
        return TextSearch.until(b, start, end, (byte) '.') == end || end - from == 1 && b[from] == '.' ? nothing()
                : this;
    }

    UrlPart withoutWww() {
        return narrow(
                end - from >= WWW.length && ShortBytes.equal(b, from, WWW, 0, WWW.length) ? from + WWW.length : from,
                end);
    }

    /** Of a host. An IPv4 address has none. */
    UrlPart topLevel() {
        int at = from;
        while (at < end && (JsonScan.isDigit(b[at]) || b[at] == '.')) {
            at++;
        }
        int dot = TextSearch.lastIndexOf(b, from, end, '.');
        return at == end || dot < from ? nothing() : narrow(dot + 1, end);
    }

    /** The last two labels of a host, or three if the middle one is a country's category. */
    UrlPart site() {
        int last = TextSearch.lastIndexOf(b, from, end, '.');
        if (last < from || last == end - 1) {
            return last < from ? this : nothing();
        }
        int second = TextSearch.lastIndexOf(b, from, last, '.');
        boolean isCategory = second >= from && end - last == 3 && isCategory(second + 1, last);
        return narrow((isCategory ? TextSearch.lastIndexOf(b, from, second, '.') : second) + 1, end);
    }

    private boolean isCategory(int labelFrom, int labelEnd) {
        for (byte[] category : CATEGORIES) {
            if (category.length == labelEnd - labelFrom
                    && ShortBytes.equal(b, labelFrom, category, 0, category.length)) {
                return true;
            }
        }
        return false;
    }

    /** The value of the parameter that this row of {@code names} names. */
    UrlPart parameter(StringInput names, int row) {
        int at = parameterStart(b, from, end, names, row);
        int value = at == end ? end : at + names.length(row) + 1;
        return narrow(value, parameterEnd(b, value, end));
    }

    /** Where the first {@code name=} starts that follows one of {@code ?&#}, in the query or in the fragment; or {@code end}. */
    static int parameterStart(byte[] b, int from, int end, StringInput names, int row) {
        int length = names.length(row);
        for (int at = queryStart(b, from, end) + 1; length < end
                - at; at = TextSearch.untilAny(b, at, end, '?', '&', '#') + 1) {
            if (b[at + length] == '=' && ShortBytes.equal(b, at, names.bytes(), names.start(row), length)) {
                return at;
            }
        }
        return end;
    }

    static int parameterEnd(byte[] b, int from, int end) {
        return TextSearch.untilAny(b, from, end, '&', '#', '#');
    }
}
