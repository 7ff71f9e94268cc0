package io.millrace.values.type;

import io.millrace.values.column.ByteText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.HexFormat;
import java.util.StringJoiner;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the text of a type; each {@link TypeFamily} reads its own parameters through it. Used by one thread, once. */
public final class DataTypeParser {
    private static final int MAX_DEPTH = 300;

    private final Function<String, TypeFamily> families;
    private int depth;
    private final String text;
    private int at;

    /** {@code families} throws for a name that it does not know. */
    public DataTypeParser(String text, Function<String, TypeFamily> families) {
        this.families = families;
        this.text = text;
    }

    /** The whole text as a type. */
    public DataType parse() {
        DataType type;
        try {
            type = type();
        } catch (IllegalArgumentException e) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT, e.getMessage() + ", in type " + text, e);
        }
        skipSpace();
        if (at != text.length()) {
            throw syntax("unexpected text after the type");
        }
        return type;
    }

    /** The type that stands here. */
    public DataType type() {
        if (++depth > MAX_DEPTH) {
            throw new UserException(ErrorCode.TOO_DEEP_RECURSION,
                    "A type is nested more than " + MAX_DEPTH + " levels deep");
        }
        DataType type = families.apply(word()).parameters().apply(this);
        depth--;
        return type;
    }

    /** One type in parentheses. */
    public DataType innerType(String family) {
        open(family);
        DataType inner = type();
        close();
        return inner;
    }

    /** Whether a word stands here, which is read then. */
    public boolean isNext(String word) {
        skipSpace();
        int end = at + word.length();
        boolean isThere = text.regionMatches(true, at, word, 0, word.length())
                && (end == text.length() || !Character.isLetterOrDigit(text.charAt(end)));
        if (isThere) {
            at = end;
        }
        return isThere;
    }

    public DataType withIgnoredLength(DataType type) {
        if (peek('(')) {
            open(type.text());
            integer();
            close();
        }
        return type;
    }

    /** The name that stands before the type of an element, which is read then; null if the type comes at once. */
    public @Nullable String elementName() {
        if (peek('`') || peek('"')) {
            String name = quotedBy(text.charAt(at));
            if (name.isEmpty()) {
                throw syntax("a name is empty");
            }
            return name;
        }
        int start = at;
        String name = word();
        skipSpace();
        if (at < text.length() && Character.isLetter(text.charAt(at))) {
            return name;
        }
        at = start;
        return null;
    }

    /** Names joined by dots; each may be in quotes. */
    public String path() {
        StringJoiner path = new StringJoiner(".");
        do {
            path.add(peek('`') || peek('"') ? quotedBy(text.charAt(at)) : word());
        } while (skip('.'));
        return path.toString();
    }

    private String word() {
        return run("_", "a type name is missing");
    }

    /** Letters, digits and the given signs; at least one. */
    private String run(String signs, String ifMissing) {
        skipSpace();
        int start = at;
        while (at < text.length()
                && (Character.isLetterOrDigit(text.charAt(at)) || signs.indexOf(text.charAt(at)) >= 0)) {
            at++;
        }
        if (start == at) {
            throw syntax(ifMissing);
        }
        return text.substring(start, at);
    }

    /** A name or a number, as it is written. */
    public String token() {
        return run("_.+-", "a name or a number is missing");
    }

    public int integer() {
        skipSpace();
        int start = at;
        if (at < text.length() && (text.charAt(at) == '-' || text.charAt(at) == '+')) {
            at++;
        }
        while (at < text.length() && Character.isDigit(text.charAt(at))) {
            at++;
        }
        try {
            return Integer.parseInt(text.substring(start, at));
        } catch (NumberFormatException e) {
            throw syntax("a number is missing or out of range");
        }
    }

    public String string() {
        skipSpace();
        if (at >= text.length() || text.charAt(at) != '\'') {
            throw syntax("a quoted string is missing");
        }
        return quotedBy('\'');
    }

    private String quotedBy(char quote) {
        StringBuilder out = new StringBuilder();
        for (at++; at < text.length(); at++) {
            char c = text.charAt(at);
            if (c == quote) {
                if (at + 1 < text.length() && text.charAt(at + 1) == quote) {
                    at++;
                } else {
                    at++;
                    return ByteText.decode(ByteText.encode(out.toString())); // escaped bytes may form a character
                }
            } else if (isEscapedByte()) {
                c = ByteText.decode(HexFormat.of().parseHex(text, at + 2, at + 4)).charAt(0);
                at += 3;
            } else if (c == '\\' && at + 1 < text.length()) {
                c = unescaped(text.charAt(++at));
            }
            out.append(c);
        }
        throw syntax("a quoted string does not end");
    }

    private boolean isEscapedByte() {
        return text.startsWith("\\x", at) && at + 3 < text.length() && HexFormat.isHexDigit(text.charAt(at + 2))
                && HexFormat.isHexDigit(text.charAt(at + 3));
    }

    private static char unescaped(char c) {
        return switch (c) {
            case 'n' -> '\n';
            case 't' -> '\t';
            case 'r' -> '\r';
            case 'b' -> '\b';
            case 'f' -> '\f';
            case '0' -> '\0';
            default -> c;
        };
    }

    public void open(String name) {
        if (!skip('(')) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    name + " data type family needs arguments: " + text);
        }
    }

    public void close() {
        if (!skip(')')) {
            throw syntax("')' is missing");
        }
    }

    public boolean comma() {
        return skip(',');
    }

    /** Whether {@code c} stands here, which is read then. */
    public boolean skip(char c) {
        if (peek(c)) {
            at++;
            return true;
        }
        return false;
    }

    public boolean peek(char c) {
        skipSpace();
        return at < text.length() && text.charAt(at) == c;
    }

    private void skipSpace() {
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
    }

    private UserException syntax(@Nullable String what) {
        return new UserException(ErrorCode.SYNTAX_ERROR,
                "Cannot parse data type '" + text + "' at position " + (at + 1) + ": "
                        + what);
    }
}
