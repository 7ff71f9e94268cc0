package io.millrace.client.sql;

import io.millrace.sql.syntax.SqlText;
import java.util.List;
import org.jline.reader.CompletingParsedLine;

/** The start of a name before the cursor, which Tab replaces. Dots, brackets and operators end a name. */
record TypedWord(String line, int cursor) implements CompletingParsedLine {
    @Override
    public String word() {
        int start = cursor;
        while (start > 0 && (Character.isLetterOrDigit(line.charAt(start - 1)) || line.charAt(start - 1) == '_')) {
            start--;
        }
        return line.substring(start, cursor);
    }

    /** The text before the word. */
    String before() {
        return line.substring(0, cursor - word().length());
    }

    @Override
    public int wordCursor() {
        return word().length();
    }

    @Override
    public int wordIndex() {
        return 0;
    }

    @Override
    public List<String> words() {
        return List.of(word());
    }

    /** Quotes a whole name that needs it, unless the user has opened the quotes. */
    @Override
    public CharSequence escape(CharSequence candidate, boolean complete) {
        String name = candidate.toString();
        return name.matches("\\w*") || before().endsWith("`") || before().endsWith("\"") ? name
                : SqlText.quotedIdentifier(name);
    }

    @Override
    public int rawWordCursor() {
        return wordCursor();
    }

    @Override
    public int rawWordLength() {
        return wordCursor();
    }
}
