package io.millrace.formats.spreadsheet;

import io.millrace.formats.infer.LosslessGuess;
import java.math.BigDecimal;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A number as it was typed. At least one reading is there; each is in plain notation, without zeros at the end of its fraction.
 *
 * @param byPoint its value if the decimal mark is a point
 * @param byComma its value if the decimal mark is a comma
 * @param unit such as $, % or kg; empty for none
 * @param isCode whether it begins as identifiers and phone numbers do: 007, +4930123456
 */
record NumberSpelling(@Nullable String byPoint, @Nullable String byComma, String unit, boolean isCode) {
    private static final int LONGEST = 120;
    /** No integer or decimal type has more digits. */
    private static final int MAX_PLAIN_SCALE = 80;
    private static final String CURRENCY = "\\p{Sc}|R\\$|US\\$|CHF|EUR|USD|GBP";
    private static final Pattern PARTS = Pattern.compile("(?<sign>[-+(]?)(?:(?<before>" + CURRENCY
            + ") *+(?<inner>[-(]?))?(?<digits>[.,]?\\d(?:[\\d.,' ]*\\d)?)(?<exponent>[eE][-+]?\\d{1,3})?(?<behind>[-)]?)(?: *+(?<after>"
            + CURRENCY
            + "|%|°[CF])| (?<measure>(?i:[kmc]?m|[km]?g|ms|s|min|h|m?l|k?hz|v|k?wh?|[kmgt]b)))?(?<last>[-)]?)");
    /** The accounting format writes zero as a dash beside the currency. */
    private static final Pattern DASH = Pattern.compile("(?<before>" + CURRENCY
            + ")? *+[-–—]{1,2}(?:[.,][-–—]{1,2})? *+(?<after>" + CURRENCY + ")?");
    private static final Pattern POINT = notation("\\.", "[,' ]");
    private static final Pattern COMMA = notation(",", "[.' ]");
    private static final Pattern ADDRESS = Pattern.compile("(?:[12]?\\d?\\d)(?:\\.[12]\\d\\d){3}");

    /** Groups of three digits; in India, of two before the last. */
    private static Pattern notation(String mark, String between) {
        return Pattern
                .compile("(\\d*|[1-9]\\d{0,2}(" + between + ")\\d{3}(?:\\2\\d{3})*|[1-9]\\d?(?:,\\d\\d)+,\\d{3})(?:"
                        + mark + "(\\d+))?");
    }

    /** Null if the text is no number. */
    static @Nullable NumberSpelling of(String text) {
        Matcher parts = PARTS.matcher(text);
        if (text.length() > LONGEST || !parts.matches() || ADDRESS.matcher(text).matches()) {
            return accountingZero(text);
        }
        String signs = parts.group("sign") + Objects.toString(parts.group("inner"), "") + parts.group("behind")
                + parts.group("last");
        boolean isNegative = signs.equals("-") || signs.equals("()");
        if (!isNegative && !signs.isEmpty() && !signs.equals("+")) {
            return null;
        }
        String digits = parts.group("digits");
        String exponent = Objects.toString(parts.group("exponent"), "");
        String byPoint = value(POINT.matcher(digits), exponent, isNegative);
        String byComma = value(COMMA.matcher(digits), exponent, isNegative);
        boolean isCode = LosslessGuess.beginsAsCode(signs.equals("+") ? signs : digits);
        String unit = Objects.toString(parts.group("before"), "") + Objects.toString(parts.group("after"), "")
                + Objects.toString(parts.group("measure"), "");
        return byPoint == null && byComma == null ? null : new NumberSpelling(byPoint, byComma, unit, isCode);
    }

    private static @Nullable NumberSpelling accountingZero(String text) {
        Matcher dash = DASH.matcher(text);
        String unit = dash.matches()
                ? Objects.toString(dash.group("before"), "") + Objects.toString(dash.group("after"), "")
                : "";
        return unit.isEmpty() ? null : new NumberSpelling("0", "0", unit, false);
    }

    private static @Nullable String value(Matcher digits, String exponent, boolean isNegative) {
        if (!digits.matches() || !exponent.isEmpty() && digits.group(2) != null) {
            return null;
        }
        StringBuilder plain = new StringBuilder(isNegative ? "-0" : "0");
        digits.group(1).chars().filter(Character::isDigit).forEach(plain::appendCodePoint);
        plain.append('.').append(Objects.toString(digits.group(3), "0")).append(exponent);
        BigDecimal number = new BigDecimal(plain.toString()).stripTrailingZeros();
        return Math.abs(number.scale()) > MAX_PLAIN_SCALE ? number.toString() : number.toPlainString();
    }

    @Nullable
    String value(boolean hasDecimalComma) {
        return hasDecimalComma ? byComma : byPoint;
    }
}
