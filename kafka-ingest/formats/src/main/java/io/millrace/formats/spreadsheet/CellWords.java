package io.millrace.formats.spreadsheet;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The words that stand for truth values, for no value, and for the numbers that have no digits. Letter case does not count. */
final class CellWords {
    enum Meaning {
        TRUE, FALSE, NOTHING, NOT_A_NUMBER, INFINITY, MINUS_INFINITY, NONE
    }

    private static final int LONGEST = 16;
    private static final Map<String, Meaning> WORDS = new HashMap<>();

    static {
        add(Meaning.TRUE, "true yes y t on wahr ja vrai oui verdadero sí");
        add(Meaning.FALSE, "false no n f off falsch nein faux non falso");
        add(Meaning.NOTHING, "null none nil n/a na n.a. nat <na> (null) \\n - -- – — ? . #n/a #na #div/0! #value! #ref!"
                + " #name? #num! #null! #nv #wert! 0000-00-00");
        add(Meaning.NOT_A_NUMBER, "nan -nan");
        add(Meaning.INFINITY, "inf +inf infinity +infinity ∞");
        add(Meaning.MINUS_INFINITY, "-inf -infinity -∞");
    }

    private CellWords() {}

    private static void add(Meaning meaning, String words) {
        Stream.of(words.split(" ", -1)).forEach(word -> WORDS.put(word, meaning));
    }

    /** @param text as {@link #plain} gives it */
    static Meaning meaning(String text) {
        if (text.isEmpty() || text.equals("0000-00-00 00:00:00")) {
            return Meaning.NOTHING;
        }
        return text.length() > LONGEST ? Meaning.NONE : WORDS.getOrDefault(text.toLowerCase(Locale.ROOT), Meaning.NONE);
    }

    /** With ordinary digits, spaces and minus signs in place of full-width and typographic ones, and no spaces at the ends. */
    static String plain(String text) {
        char[] chars = null;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= 0x80) {
                chars = chars == null ? text.toCharArray() : chars;
                chars[i] = c >= '！' && c <= '～' ? (char) (c - '！' + '!')
                        : Character.isSpaceChar(c) ? ' ' : c == '−' ? '-' : c == '’' ? '\'' : c;
            }
        }
        return (chars == null ? text : new String(chars)).strip();
    }

    /** Whether the text is a number or a date, and so no name. */
    static boolean isValue(String text) {
        String plain = plain(text);
        return NumberSpelling.of(plain) != null || DateSpelling.of(plain) != null;
    }

    /** Whether it is a date that could not be a number. */
    static boolean isDate(String text) {
        return isValue(text) && NumberSpelling.of(plain(text)) == null;
    }
}
