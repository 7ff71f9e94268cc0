package io.millrace.values.text;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses sizes such as {@code 10G} and {@code 10Gi}. Each place accepts other spellings, and {@code 1K} is 1000 in SQL but 1024 elsewhere.
 * Stored statements and configuration files rely on both, so the differences stay.
 */
public enum SizeSyntax {
    /** The value of a query setting, in upper case. */
    SETTING(1000, "(?<number>\\d+)(?<unit>[KMGTP]I?)"),
    /** The value of a MergeTree setting. */
    TABLE_SETTING(1000, "(?<number>\\d+)(?<unit>[kKMGT]i?)"),
    /** A limit or an interval of a quota. */
    QUOTA(1000, "(?<number>\\d{1,20}(\\.\\d{1,20})?)(?<unit>[kKMGT]i?)?"),
    /** The size of a log file. */
    LOG_FILE(1024, "(?i)(?<number>\\d{1,12})\\s*(?<unit>[KMG])?"),
    /** Bytes a second on the command line, such as {@code 20MiB/s}. */
    RATE(1024, "(?i)(?<number>\\d{1,9})\\s*(?<unit>[KMG]i?)?B?(/s)?");

    /** What {@code K} stands for. {@code Ki} is always 1024. */
    private final int kilo;
    private final Pattern pattern;

    SizeSyntax(int kilo, String pattern) {
        this.kilo = kilo;
        this.pattern = Pattern.compile(pattern);
    }

    /** The exact amount; empty if the text is no size in this syntax. */
    public Optional<BigDecimal> parse(String text) {
        Matcher size = pattern.matcher(text);
        if (!size.matches()) {
            return Optional.empty();
        }
        BigDecimal number = new BigDecimal(size.group("number"));
        String unit = size.group("unit");
        if (unit == null) {
            return Optional.of(number);
        }
        int power = "KMGTP".indexOf(unit.toUpperCase(Locale.ROOT).charAt(0)) + 1;
        return Optional.of(number.multiply(BigDecimal.valueOf(unit.length() > 1 ? 1024 : kilo).pow(power)));
    }
}
