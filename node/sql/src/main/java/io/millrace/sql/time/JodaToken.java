package io.millrace.sql.time;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;

/** A piece of a pattern such as {@code yyyy-MM-dd'T'HH}. */
public sealed interface JodaToken {
    /** A run of one letter, which stands for a part of the time. */
    record Letters(char letter, int count) implements JodaToken {
        public UserException unsupported() {
            return new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Not supported in a Joda pattern: " + String.valueOf(letter).repeat(count));
        }
    }

    /** Stands for itself. */
    record Verbatim(String text) implements JodaToken {}

    /** @throws UserException BAD_ARGUMENTS (36) if a quote is not closed */
    static List<JodaToken> split(String pattern) {
        List<JodaToken> tokens = new ArrayList<>();
        boolean isQuoted = false;
        for (int at = 0, end; at < pattern.length(); at = end) {
            int character = pattern.codePointAt(at);
            end = at + Character.charCount(character);
            if (pattern.startsWith("''", at)) {
                tokens.add(new Verbatim("'"));
                end++;
            } else if (character == '\'') {
                isQuoted = !isQuoted;
            } else if (isQuoted || character > 'z' || !Character.isLetter(character)) {
                tokens.add(new Verbatim(pattern.substring(at, end)));
            } else {
                while (end < pattern.length() && pattern.charAt(end) == character) {
                    end++;
                }
                tokens.add(new Letters((char) character, end - at));
            }
        }
        if (isQuoted) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "No closing single quote in the pattern " + pattern);
        }
        return tokens;
    }
}
