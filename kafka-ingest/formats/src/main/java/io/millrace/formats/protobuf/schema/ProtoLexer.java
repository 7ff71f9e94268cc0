package io.millrace.formats.protobuf.schema;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Cuts a .proto file into tokens. Owned by one thread. */
final class ProtoLexer {
    private static final Pattern WORD = Pattern
            .compile("(?:\\d++\\.?+\\d*+|\\.\\d++)(?:[eE][-+]\\d)?\\w*+|\\w++|[\\x80-\\xff]++|.", Pattern.DOTALL);
    private static final Pattern ESCAPE = Pattern.compile(
            "([0-7]{1,3})|[xX](\\p{XDigit}{1,2})|(u\\p{XDigit}{4}|U00(?:0\\p{XDigit}|10)\\p{XDigit}{4})|[abfnrtv\\\\'\"?]");

    private final String file;
    /** One char for each UTF-8 byte. */
    private final String text;
    private int at;
    private int line = 1;
    private int lineStart;

    ProtoLexer(String file, String source) {
        String plain = (source.startsWith("\uFEFF") ? source.substring(1) : source).replace("\r\n", "\n")
                .replace('\r', '\n');
        this.file = file;
        this.text = new String(plain.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        if (text.indexOf(0) >= 0) {
            throw here(false).error("The file has zero bytes. Save it as UTF-8 text");
        }
    }

    ProtoToken next() {
        skipSpace();
        if (isAtQuote()) {
            ProtoToken start = here(true);
            StringBuilder value = new StringBuilder();
            while (isAtQuote()) {
                string(start, value);
                skipSpace();
            }
            return start.withText(value.toString());
        }
        ProtoToken start = here(false);
        Matcher word = WORD.matcher(text).region(at, text.length());
        if (!word.lookingAt()) {
            return start;
        }
        at = word.end();
        return start.withText(word.group());
    }

    private ProtoToken here(boolean isString) {
        return new ProtoToken("", isString, file, line, at - lineStart + 1);
    }

    private boolean isAtQuote() {
        return text.startsWith("\"", at) || text.startsWith("'", at);
    }

    private void skipSpace() {
        while (at < text.length()) {
            if (text.charAt(at) <= ' ') {
                skipTo(at + 1);
            } else if (text.startsWith("\302\240", at)) {
                at += 2; // a no-break space, as copied from a web page
            } else if (text.startsWith("//", at)) {
                int end = text.indexOf('\n', at);
                at = end < 0 ? text.length() : end;
            } else if (text.startsWith("/*", at)) {
                int end = text.indexOf("*/", at + 2);
                if (end < 0) {
                    throw here(false).error("The comment is not closed");
                }
                skipTo(end + 2);
            } else {
                return;
            }
        }
    }

    private void skipTo(int end) {
        while (at < end) {
            if (text.charAt(at++) == '\n') {
                line++;
                lineStart = at;
            }
        }
    }

    private void string(ProtoToken start, StringBuilder value) {
        char quote = text.charAt(at++);
        while (at < text.length() && text.charAt(at) != '\n') {
            char c = text.charAt(at++);
            if (c == quote) {
                return;
            }
            if (c == '\\') {
                escape(value);
            } else {
                value.append(c);
            }
        }
        throw start.error("The string is not closed");
    }

    private void escape(StringBuilder value) {
        Matcher escape = ESCAPE.matcher(text).region(at, text.length());
        if (!escape.lookingAt()) {
            throw here(false).error("Unknown escape sequence");
        }
        if (escape.group(1) != null) {
            value.append((char) (Integer.parseInt(escape.group(1), 8) & 0xFF));
        } else if (escape.group(2) != null) {
            value.append((char) Integer.parseInt(escape.group(2), 16));
        } else if (escape.group(3) != null) {
            String character = Character.toString(Integer.parseInt(escape.group(3).substring(1), 16));
            value.append(new String(character.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
        } else {
            int letter = "abfnrtv".indexOf(text.charAt(at));
            value.append(letter < 0 ? text.charAt(at) : "\7\b\f\n\r\t\13".charAt(letter));
        }
        at = escape.end();
    }
}
