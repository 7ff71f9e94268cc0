package io.millrace.formats.protobuf.schema;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.TextEscapes;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A word, number, sign or string of a .proto file. {@code text} has one char for each UTF-8 byte, and is empty at the end of the file. */
record ProtoToken(String text, boolean isString, String file, int line, int column) {
    private static final Pattern INTEGER = Pattern
            .compile("([-+]?)(?:0[xX](\\p{XDigit}{1,32})|(0[0-7]{0,32})|([1-9]\\d{0,32}))");
    private static final int SHOWN_CHARS = 40;

    boolean is(String word) {
        return !isString && text.equals(word);
    }

    boolean isName() {
        return !isString && !text.isEmpty() && isLetter(text.charAt(0));
    }

    static boolean isLetter(char c) {
        return c == '_' || c < 128 && Character.isLetter(c);
    }

    ProtoToken withText(String other) {
        return new ProtoToken(other, isString, file, line, column);
    }

    String decoded() {
        return new String(text.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    long integer(ProtoKind kind) {
        Matcher match = INTEGER.matcher(text);
        if (!isString && match.matches()) {
            BigInteger value = match.group(2) != null ? new BigInteger(match.group(1) + match.group(2), 16)
                    : new BigInteger(text, match.group(3) != null ? 8 : 10);
            if (kind.holds(value)) {
                return value.longValue();
            }
        }
        throw expected("a value of type " + kind.text());
    }

    double floating() {
        try {
            return Double.parseDouble(text.replace("inf", "Infinity").replace("nan", "NaN"));
        } catch (NumberFormatException _) {
            return (double) integer(ProtoKind.INT64); // hexadecimal, or an error with its place
        }
    }

    UserException expected(String what) {
        String shown = decoded();
        return error("Expected " + what + ", but found " + (is("") ? "the end of the file"
                : TextEscapes.quote(shown.substring(0, Math.min(SHOWN_CHARS, shown.length())))));
    }

    UserException error(String message) {
        return new UserException(ErrorCode.CANNOT_PARSE_PROTOBUF_SCHEMA,
                "Cannot parse '" + file + "' at line " + line + ", column " + column + ": " + message);
    }
}
