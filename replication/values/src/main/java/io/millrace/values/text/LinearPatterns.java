package io.millrace.values.text;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/** Regular expressions for input. RE2 needs linear time, so no message can stall a consumer. */
public final class LinearPatterns {
    /** RE2/J has no limits of its own: it compiles by recursion, and copies what is repeated. */
    private static final int MAX_LENGTH = 2000;
    private static final int MAX_GROUP_REPEATS = 1000;
    private static final int MAX_SIZE = 1_000_000;
    private static final Pattern REPEAT = Pattern.compile("(\\))?\\{(?:\\d+,)?(\\d+),?\\}");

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
        try {
            return Pattern.compile(text);
        } catch (PatternSyntaxException e) {
            throw new UserException(code, "Invalid " + what + ": " + e.getMessage(), e);
        }
    }
}
