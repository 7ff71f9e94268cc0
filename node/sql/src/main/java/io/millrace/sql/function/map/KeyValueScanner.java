package io.millrace.sql.function.map;

import io.millrace.values.column.ByteText;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.type.ValueText;
import java.util.Arrays;

/** Finds the {@code key:value} pairs in a text and skips everything else. Used by one thread. */
final class KeyValueScanner {
    /** What a quote in the middle of a key or value means. */
    enum StrayQuote {
        /** It is an ordinary character. */
        ACCEPT,
        /** The pair is dropped. */
        INVALID,
        /** The key or value starts here, in quotes. */
        PROMOTE
    }

    /** The {@code separator} stands between a key and its value, any of the {@code delimiters} between pairs. */
    record Syntax(byte separator, String delimiters, byte quote, StrayQuote strayQuote, boolean hasEscapes) {}

    private final Syntax syntax;
    private final boolean[] isDelimiter = new boolean[256];
    private final byte[] text;
    private final StringColumnBuilder keys;
    private final StringColumnBuilder values;
    private int at;
    private int end;
    private int wordStart;
    private int wordEnd;

    KeyValueScanner(Syntax syntax, byte[] text, StringColumnBuilder keys, StringColumnBuilder values) {
        this.syntax = syntax;
        this.text = text;
        this.keys = keys;
        this.values = values;
        for (byte delimiter : ByteText.encode(syntax.delimiters())) {
            isDelimiter[delimiter & 0xFF] = true;
        }
    }

    void scan(int from, int endExclusive) {
        at = from;
        end = endExclusive;
        while (at < end) {
            if (isAtDelimiter() || isAt(syntax.separator()) || isAtEscape()) {
                at++;
            } else if (readWord(true) && wordEnd > wordStart && isAt(syntax.separator())) {
                at++;
                readValue(wordStart, wordEnd);
            }
        }
    }

    private void readValue(int keyStart, int keyEnd) {
        if (isAtEscape() || !readWord(false)) {
            return;
        }
        append(keyStart, keyEnd, keys);
        append(wordStart, wordEnd, values);
        while (at < end && !isAtDelimiter()) {
            at++;
        }
    }

    /** Reads a key or a value, and returns false if it is broken. */
    private boolean readWord(boolean isKey) {
        wordStart = at;
        wordEnd = at;
        while (at < end && !isAtDelimiter() && !(isKey && isAt(syntax.separator()))) {
            if (isAt(syntax.quote()) && (at == wordStart || syntax.strayQuote() == StrayQuote.PROMOTE)) {
                return readQuoted();
            }
            if (isAt(syntax.quote()) && syntax.strayQuote() == StrayQuote.INVALID) {
                at++;
                return false;
            }
            readCharacter();
        }
        return true;
    }

    private boolean readQuoted() {
        wordStart = ++at;
        wordEnd = at;
        while (at < end && !isAt(syntax.quote())) {
            readCharacter();
        }
        return at++ < end;
    }

    /** An escape that the end of the text cuts off is no part of the word. */
    private void readCharacter() {
        at += !isAtEscape() ? 1 : at + 1 < end && text[at + 1] == 'x' ? 4 : 2;
        wordEnd = at <= end ? at : wordEnd;
    }

    private void append(int from, int to, StringColumnBuilder out) {
        for (int i = from; syntax.hasEscapes() && i < to; i++) {
            if (text[i] == '\\') {
                out.append(ValueText.unescaped(Arrays.copyOfRange(text, from, to)));
                return;
            }
        }
        out.append(text, from, to - from);
    }

    private boolean isAt(byte wanted) {
        return at < end && text[at] == wanted;
    }

    private boolean isAtDelimiter() {
        return isDelimiter[text[at] & 0xFF];
    }

    private boolean isAtEscape() {
        return syntax.hasEscapes() && isAt((byte) '\\');
    }
}
