package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlLexer;
import java.util.Arrays;
import org.antlr.v4.runtime.Token;

/**
 * Also reads {@code $tag$text$tag$} as a string; a grammar cannot ask for the same tag twice. The tag may be empty. Without the second
 * dollar sign, {@code $tag} is a name. Owned by one parse.
 */
final class HeredocLexer extends SqlLexer {
    private final byte[] text;

    HeredocLexer(byte[] text, int from) {
        super(new ByteCharStream(text));
        this.text = text;
        getInputStream().seek(from);
    }

    @Override
    public Token emit() {
        if (getType() == UNKNOWN && text[getCharIndex() - 1] == '$') {
            readHeredoc(getCharIndex() - 1);
        }
        return super.emit();
    }

    private void readHeredoc(int start) {
        int tagEnd = start + 1;
        while (tagEnd < text.length && (text[tagEnd] == '_' || Character.isLetterOrDigit(text[tagEnd]))) {
            tagEnd++;
        }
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
