package io.millrace.formats.infer;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The rule for the types that a load and a proposed pipeline guess: a type must hold every value of the sample, keep different values
 * apart, and drop no leading zero or plus sign. ClickHouse's schema inference does not follow it. Pure.
 */
public final class LosslessGuess {
    /** Settings with which JSON and Dynamic columns keep their texts as they are. */
    public static final Map<String, String> NO_DATE_GUESSES = Map.of("input_format_try_infer_dates", "0",
            "input_format_try_infer_datetimes", "0");
    /** Float64 gives back any number of so many digits. */
    public static final int EXACT_FLOAT_DIGITS = 15;
    /** A BigDecimal of very many digits takes quadratic time. */
    private static final int MOST_CHARS = 400;
    /** 17 digits distinguish all Float64 values, and some programs always print that many. */
    private static final MathContext PRINTED_FLOAT = new MathContext(17);
    private static final Pattern NUMBER = Pattern.compile("[-+]?(\\d++\\.?+\\d*+|\\.\\d++)([eE][-+]?\\d{1,4})?");
    private static final Pattern NOT_FINITE = Pattern.compile("(?i)[-+]?(nan|inf|infinity)");
    private static final Pattern CODE_PREFIX = Pattern.compile("\\+|-?0\\d");
    private static final Pattern LETTER_CODE = Pattern.compile("\\d++[eE]\\d++");
    private static final Pattern SURELY_FLOAT = Pattern.compile("\\.|[eE][-+]");
    private static final Pattern LONG_WHOLE_PART = Pattern.compile("-?\\d{" + (EXACT_FLOAT_DIGITS + 1) + "}");
    private static final Pattern NOT_ZERO_WITH_EXPONENT = Pattern
            .compile("-?(?=[0.]*+[1-9])\\d++(\\.\\d++)?[eE][-+]?\\d++");

    private LosslessGuess() {}

    /**
     * Why the texts of a column must not become numbers of any type; empty if they may.
     *
     * @param texts  with a point as their decimal mark
     * @param isJson whether they are JSON's numbers, of which 10 and 10.0 are the same value and 1E2 is no code
     */
    public static Optional<String> lossAsNumbers(Collection<String> texts, boolean isJson) {
        boolean mayBeCodes = texts.stream().noneMatch(SURELY_FLOAT.asPredicate());
        // A float has several spellings, such as 0.1 and 0.10000000000000001.
        boolean areFloats = texts.stream().filter(LosslessGuess::isNumber).allMatch(LosslessGuess::fitsFloat64);
        Map<Number, String> byValue = new HashMap<>();
        for (String text : texts) {
            if (NOT_FINITE.matcher(text).matches()) {
                continue;
            } else if (!isNumber(text)) {
                return Optional.of("Not all values are numbers");
            } else if (beginsAsCode(text)) {
                return Optional.of(text + " would lose its beginning as a number");
            } else if (isJson) {
                continue;
            } else if (mayBeCodes && LETTER_CODE.matcher(text).matches()) {
                return Optional.of(text + " may be a code, and no number with an exponent");
            }
            Number value = areFloats ? Double.valueOf(text)
                    : new BigDecimal(text).stripTrailingZeros();
            String other = byValue.putIfAbsent(value, text);
            if (other != null && !other.equals(text)) {
                return Optional.of(other + " and " + text + " would be the same number");
            }
        }
        return Optional.empty();
    }

    /** As {@link #lossAsNumbers}, for a column of Float64. */
    public static Optional<String> lossAsFloats(Collection<String> texts, boolean isJson) {
        return lossAsNumbers(texts, isJson).or(() -> texts.stream()
                .filter(text -> !fitsFloat64(text))
                .findFirst()
                .map(text -> text + " has more digits than Float64 keeps. A Decimal or Int128 may suit it"));
    }

    /** In digits, perhaps with a sign, a point and an exponent. */
    public static boolean isNumber(String text) {
        return text.length() <= MOST_CHARS && NUMBER.matcher(text).matches();
    }

    /** Whether a number begins as identifiers and phone numbers do: 007, +4930123456. */
    public static boolean beginsAsCode(String number) {
        return CODE_PREFIX.matcher(number).lookingAt();
    }

    /** Whether Float64 holds the number, and others of its size. A number with an exponent counts as a float, however long it is. */
    public static boolean fitsFloat64(String number) {
        if (number.contains("e") || number.contains("E")) {
            return !isBeyondFloat64(number);
        }
        return !LONG_WHOLE_PART.matcher(number).lookingAt()
                && (number.length() <= EXACT_FLOAT_DIGITS || !exceedsFloat64(number));
    }

    /** Whether the text is a number with an exponent that would become infinite or zero. */
    public static boolean isBeyondFloat64(String text) {
        if (!NOT_ZERO_WITH_EXPONENT.matcher(text).matches()) {
            return false;
        }
        double nearest = Double.parseDouble(text);
        return nearest == 0 || Double.isInfinite(nearest);
    }

    /** Whether Float64 would change a digit of the number. */
    public static boolean exceedsFloat64(String number) {
        double nearest = Double.parseDouble(number);
        if (number.length() > MOST_CHARS || Double.isInfinite(nearest)) {
            return true;
        }
        BigDecimal exact = new BigDecimal(number);
        return exact.compareTo(BigDecimal.valueOf(nearest)) != 0
                && exact.compareTo(new BigDecimal(nearest, PRINTED_FLOAT)) != 0;
    }

    /** Whether Date32, or a DateTime64 with so many digits after the point, is sure to hold the year. */
    public static boolean holdsYear(int year, int fractionDigits) {
        return year >= 1900 && year <= (fractionDigits > 6 ? 2261 : 2299);
    }
}
