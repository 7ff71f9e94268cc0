package io.millrace.values.text;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/** Regular expressions for input. RE2 needs linear time, so no message can stall a consumer. */
public final class LinearPatterns {
    /** RE2/J has no limits of its own: it compiles by recursion, and copies what is repeated. */
    private static final int MAX_LENGTH = 2000;
    private static final int MAX_GROUP_REPEATS = 1000;
    private static final int MAX_SIZE = 1_000_000;
    private static final Pattern REPEAT = Pattern.compile("(\\))?\\{(?:\\d+,)?(\\d+),?\\}");

    /** One character of a pattern, perhaps as an escape. Group 1 has the digits of a hexadecimal one. */
    private static final Pattern CHARACTER = Pattern
            .compile("(?s)\\\\x(\\{[0-9a-fA-F]+\\}|[0-9a-fA-F]{2})|\\\\[0-7]+|\\\\?.");
    private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[a-zA-Z]*i");
    /** RE2/J 1.8 never ends folding the case of these nine letters, also inside a range. */
    private static final int FIRST_ENDLESS = 0x1C80;
    private static final int LAST_ENDLESS = 0x1C88;
    /** RE2/J does not fold a range that reaches from A to this letter, the last that has two cases. */
    private static final int LAST_CASED = 0x1E943;

    private LinearPatterns() {}

    /** @throws UserException with {@code code}, naming {@code what}, if the text is invalid or too large */
    public static Pattern compile(String text, String what, ErrorCode code) {
        double groupRepeats = 1;
        double size = text.length();
        for (Matcher repeat = REPEAT.matcher(text); repeat.find();) {
            double count = Math.max(1, Double.parseDouble(repeat.group(2)));
            if (repeat.group(1) == null) {
                size += count;
            } else {
                groupRepeats *= count;
            }
        }
        if (text.length() > MAX_LENGTH || groupRepeats > MAX_GROUP_REPEATS || size * groupRepeats > MAX_SIZE) {
            throw new UserException(code, what + " is too large: it may have " + MAX_LENGTH
                    + " characters and repeat groups " + MAX_GROUP_REPEATS + " times");
        }
        if (IGNORES_CASE.matcher(text).find() && hasEndlessFolding(text)) {
            throw new UserException(code, what
                    + " cannot ignore the case of the letters U+1C80 to U+1C88. Leave them out, also from ranges, or remove (?i)");
        }
        try {
            return Pattern.compile(text);
        } catch (PatternSyntaxException e) {
            throw new UserException(code, "Invalid " + what + ": " + e.getMessage(), e);
        }
    }

    private static boolean hasEndlessFolding(String text) {
        List<String> written = new ArrayList<>();
        List<Integer> codes = new ArrayList<>();
        for (Matcher character = CHARACTER.matcher(text); character.find();) {
            written.add(character.group());
            codes.add(codeOf(character));
        }
        int firstClass = written.indexOf("[");
        for (int i = 0; i < codes.size(); i++) {
            boolean startsRange = firstClass >= 0 && i > firstClass && i + 2 < codes.size()
                    && written.get(i + 1).equals("-");
            int low = codes.get(i);
            int high = startsRange ? Math.max(low, codes.get(i + 2)) : low;
            if (low <= LAST_ENDLESS && high >= FIRST_ENDLESS && (low > 'A' || high < LAST_CASED)) {
                return true;
            }
        }
        return false;
    }

    /** Other escapes than hexadecimal ones count as their last character, and octal ones as the largest that they can be. */
    private static int codeOf(Matcher character) {
        String hex = character.group(1);
        if (hex != null) {
            return new BigInteger(hex.replace("{", "").replace("}", ""), 16)
                    .min(BigInteger.valueOf(Character.MAX_CODE_POINT))
                    .intValue();
        }
        String written = character.group();
        return written.matches("\\\\[0-7]+") ? 0x1FF : written.codePointBefore(written.length());
    }
}
