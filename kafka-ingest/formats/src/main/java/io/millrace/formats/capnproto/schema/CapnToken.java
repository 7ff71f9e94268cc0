package io.millrace.formats.capnproto.schema;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.TextEscapes;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A word, number, sign or quoted string of a .capnp file, as it is written. {@code text} is empty at the end of the file. */
record CapnToken(String text, String file, int line, int column) {
    private static final Pattern NEXT = Pattern.compile(
            "(?<space>[\\s\\h]|#[^\\n]*+)|(?<quote>(?:0x)?\")|\\d++(?:\\.\\d++)?+(?:[eE][-+])?+\\w*+|\\w++|.",
            Pattern.DOTALL);
    private static final int MAX_TOKENS = 500_000;
    private static final int SHOWN_CHARS = 40;

    static List<CapnToken> split(String file, String source) {
        String text = (source.startsWith("\uFEFF") ? source.substring(1) : source).replace("\r\n", "\n")
                .replace('\r', '\n');
        if (text.indexOf(0) >= 0) {
            throw new CapnToken("", file, 1, 1).error("The file has zero bytes. Save it as UTF-8 text");
        }
        List<CapnToken> tokens = new ArrayList<>();
        Matcher next = NEXT.matcher(text);
        int line = 1;
        int lineStart = 0;
        int at = 0;
        while (next.find(at)) {
            CapnToken start = new CapnToken("", file, line, at - lineStart + 1);
            int end = next.start("quote") < 0 ? next.end() : start.stringEnd(text, next.end());
            if (text.charAt(at) == '\n') {
                line++;
                lineStart = end;
            } else if (tokens.size() == MAX_TOKENS) {
                throw start.error("The file has more than " + MAX_TOKENS + " words and signs");
            } else if (next.start("space") < 0) {
                tokens.add(new CapnToken(text.substring(at, end), file, line, start.column));
            }
            at = end;
        }
        tokens.add(new CapnToken("", file, line, at - lineStart + 1));
        return tokens;
    }

    private int stringEnd(String source, int from) {
        for (int at = from; at < source.length()
                && source.charAt(at) != '\n'; at += source.charAt(at) == '\\' ? 2 : 1) {
            if (source.charAt(at) == '"') {
                return at + 1;
            }
        }
        throw error("The string is not closed");
    }

    boolean is(String word) {
        return text.equals(word);
    }

    boolean isName() {
        return !text.isEmpty() && (text.charAt(0) == '_' || text.charAt(0) < 128 && Character.isLetter(text.charAt(0)));
    }

    /** What is between the quotes, with its escapes. */
    String unquoted() {
        if (!text.endsWith("\"")) {
            throw expected("a string");
        }
        return text.substring(text.indexOf('"') + 1, text.length() - 1);
    }

    UserException expected(String what) {
        return error("Expected " + what + ", but found " + (is("") ? "the end of the file"
                : TextEscapes.quote(text.substring(0, Math.min(SHOWN_CHARS, text.length())))));
    }

    UserException error(String message) {
        return new UserException(ErrorCode.CANNOT_PARSE_CAPN_PROTO_SCHEMA,
                "Cannot parse '" + file + "' at line " + line + ", column " + column + ": " + message);
    }
}
