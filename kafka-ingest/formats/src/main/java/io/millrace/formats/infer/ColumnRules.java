package io.millrace.formats.infer;

import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.string.StringType;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The rules for Nullable, LowCardinality and the names of columns that a load and a proposed pipeline follow when they choose types. Those
 * for numbers are in {@link LosslessGuess}. ClickHouse's schema inference follows neither. Pure.
 */
public final class ColumnRules {
    private static final Pattern BETWEEN_WORDS = Pattern.compile("[^\\p{L}\\d]+|(?<=[\\p{Ll}\\d])(?=\\p{Lu})");
    private static final Pattern KEY_NAME = Pattern.compile("(?i)(.*[_ ])?(id|key)|.*(?-i:[a-z]I[dD])");
    private static final Pattern IDENTITY_WORD = Pattern.compile("id|uuid|guid|key|ip|email|url|token|hash");
    private static final Pattern MEASURE_WORD = Pattern
            .compile("price|amount|total|cost|fee|tax|revenue|balance|discount|rate|ratio"
                    + "|percent|score|value|weight|temp|temperature|humidity|speed|lat|latitude|lon|lng|longitude");

    /**
     * When texts repeat enough for LowCardinality.
     *
     * @param minValues  with fewer values the sample is too small to judge
     * @param minRepeats how often a value must occur on average for a dictionary to pay
     */
    public record Repetition(int minValues, int minRepeats) {
        public boolean isReachedBy(long valueCount, long distinctCount) {
            return valueCount >= minValues && distinctCount * minRepeats <= valueCount;
        }
    }

    private ColumnRules() {}

    /** Whether a chosen type may be made Nullable at all. Arrays, tuples, maps and JSON never are. */
    public static boolean mayBeNullable(DataType type) {
        DataType plain = TypeTraits.plain(type);
        return plain.canBeNullable() && plain.innerTypes().isEmpty() && !(plain instanceof JsonType);
    }

    /** Whether a missing value makes a column of this type Nullable. A String takes it as an empty text. */
    public static boolean needsNullForMissing(DataType type) {
        return mayBeNullable(type) && TypeTraits.plain(type) != StringType.STRING;
    }

    /** The words of a name in lower case: {@code createdAt} and {@code created_at} have the same. */
    public static List<String> words(String name) {
        List<String> words = BETWEEN_WORDS.splitAsStream(name)
                .filter(word -> !word.isEmpty())
                .map(word -> word.toLowerCase(Locale.ROOT))
                .toList();
        return words.isEmpty() ? List.of(name) : words;
    }

    /** Whether the name suggests a column to sort by, such as {@code order_id}. */
    public static boolean isKeyName(String name) {
        return KEY_NAME.matcher(name).matches();
    }

    /** Whether the name suggests very many different values. Unlike {@link #isKeyName}, it covers {@code email} and {@code url}. */
    public static boolean isIdentityName(String name) {
        return IDENTITY_WORD.matcher(words(name).getLast()).matches();
    }

    /** Whether the name suggests numbers that may have fractions. */
    public static boolean isMeasureName(String name) {
        return MEASURE_WORD.matcher(words(name).getLast()).matches();
    }
}
