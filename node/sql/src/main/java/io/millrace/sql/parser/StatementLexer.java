package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlLexer;
import java.util.Arrays;
import java.util.Set;
import java.util.function.IntPredicate;
import org.antlr.v4.runtime.Token;

/**
 * Adds what the grammar of tokens cannot say. Owned by one parse.
 * <ul>
 * <li>{@code $tag$text$tag$} is a string. The tag may be empty. Without the second dollar sign, {@code $tag} is a name.
 * <li>A dot before digits begins a number ({@code 1 + .5e3}), the index of a tuple ({@code t.1}) or a name ({@code t.1m}, {@code t.1e5}).
 * </ul>
 */
final class StatementLexer extends SqlLexer {
    /** After them there is nothing of which {@code .5} could be an element. */
    private static final Set<Integer> BEFORE_FRACTION = Set.of(LPAREN, LBRACKET, COMMA, PLUS, MINUS, STAR, SLASH,
            PERCENT,
            EQUALS, NOT_EQUALS, LESS, LESS_OR_EQUALS, GREATER, GREATER_OR_EQUALS, QUESTION, COLON, ARROW);

    private final byte[] text;
    private int previousType = Token.EOF;
    /** Where the name ends whose dot was the last token; 0 if there is none. */
    private int nameEnd;

    StatementLexer(byte[] text, int from) {
        super(new ByteCharStream(text));
        this.text = text;
        getInputStream().seek(from);
    }

    @Override
    public Token emit() {
        if (nameEnd > 0) {
            getInputStream().seek(_tokenStartCharIndex); // as a number, 1e+5 would go beyond the name 1e
            readUntil(nameEnd, IDENTIFIER);
            nameEnd = 0;
        } else if (getType() == TUPLE_INDEX) {
            readAfterDigits(getCharIndex());
        } else if (getType() == UNKNOWN && text[getCharIndex() - 1] == '$') {
            readHeredoc(getCharIndex() - 1);
        }
        if (getChannel() == Token.DEFAULT_CHANNEL) {
            previousType = getType();
        }
        return super.emit();
    }

    private void readAfterDigits(int digitsEnd) {
        if (BEFORE_FRACTION.contains(previousType)) {
            readUntil(exponentEnd(digitsEnd), NUMBER);
            return;
        }
        int end = skip(digitsEnd, c -> c == '_' || c == '$' || Character.isLetterOrDigit(c));
        if (end > digitsEnd) {
            nameEnd = end;
            getInputStream().seek(_tokenStartCharIndex + 1);
            setType(DOT);
        }
    }

    /** {@code from} if no exponent stands there. */
    private int exponentEnd(int from) {
        if (!isOneOf(from, "eE")) {
            return from;
        }
        int digits = isOneOf(from + 1, "+-") ? from + 2 : from + 1;
        int end = skip(digits, c -> c >= '0' && c <= '9');
        return end > digits ? end : from;
    }

    private boolean isOneOf(int at, String characters) {
        return at < text.length && characters.indexOf(text[at]) >= 0;
    }

    private int skip(int from, IntPredicate isSkipped) {
        int end = from;
        while (end < text.length && isSkipped.test(text[end])) {
            end++;
        }
        return end;
    }

    private void readHeredoc(int start) {
        int tagEnd = skip(start + 1, c -> c == '_' || Character.isLetterOrDigit(c));
        if (tagEnd == text.length || text[tagEnd] != '$') {
            if (tagEnd > start + 1) {
                readUntil(tagEnd, IDENTIFIER);
            }
            return;
        }
        int markBytes = tagEnd + 1 - start;
        int end = start + 2 * markBytes;
        while (end <= text.length && !Arrays.equals(text, start, start + markBytes, text, end - markBytes, end)) {
            end++;
        }
        readUntil(Math.min(end, text.length), end <= text.length ? STRING : UNCLOSED_STRING);
    }

    private void readUntil(int end, int type) {
        setType(type);
        while (getCharIndex() < end) {
            getInterpreter().consume(getInputStream());
        }
    }
}
