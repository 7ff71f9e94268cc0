package io.millrace.sql.function.string;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.StringInput;
import java.nio.charset.StandardCharsets;

/** How a function reads text: as bytes or as UTF-8, with or without regard to case. */
enum Letters {
    BYTES(""), ASCII_ANY_CASE("CaseInsensitive"), UTF8("UTF8"), UTF8_ANY_CASE("CaseInsensitiveUTF8");

    private final String suffix;

    Letters(String suffix) {
        this.suffix = suffix;
    }

    /** Of the function's name. */
    String suffix() {
        return suffix;
    }

    boolean isUtf8() {
        return this == UTF8 || this == UTF8_ANY_CASE;
    }

    /** The bytes of a text that {@link #read} gave. */
    byte[] bytes(String text) {
        return isUtf8() ? ByteText.encode(text) : text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** A code point for each letter, in lower case if case does not count. */
    String read(StringInput in, int row) {
        Allowance.ask(4L * in.length(row));
        return switch (this) {
            case BYTES -> in.latin1(row);
            case UTF8 -> in.string(row);
            case ASCII_ANY_CASE -> lowered(in.latin1(row), 'Z');
            case UTF8_ANY_CASE -> lowered(in.string(row), Character.MAX_CODE_POINT);
        };
    }

    /** Letter by letter, so that positions stay and a letter's neighbours do not count. */
    private static String lowered(String text, int highest) {
        char[] chars = text.toCharArray();
        for (int i = 0; i < chars.length;) {
            int letter = Character.codePointAt(chars, i);
            i += Character.toChars(letter <= highest ? Character.toLowerCase(letter) : letter, chars, i);
        }
        return new String(chars);
    }
}
