package io.millrace.sql.parser;

import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Expression.FunctionCall;
import io.millrace.sql.syntax.Literal.IntegerLiteral;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Units of time: {@code INTERVAL 1 DAY} is {@code toIntervalDay(1)}, {@code EXTRACT(DAY FROM d)} a function of d. */
final class Interval {

    private static final Pattern TEXT = Pattern.compile("\\s*([+-]?\\d{1,18})\\s*([A-Za-z]+)\\s*");

    /** The name of a unit as functions have it, by each of its spellings in upper case. */
    private static final Map<String, String> UNITS = bySpelling(Map.ofEntries(
            Map.entry("Nanosecond", List.of("NS")),
            Map.entry("Microsecond", List.of("US")),
            Map.entry("Millisecond", List.of("MS")),
            Map.entry("Second", List.of("S", "SS", "SQL_TSI_SECOND")),
            Map.entry("Minute", List.of("MI", "N", "SQL_TSI_MINUTE")),
            Map.entry("Hour", List.of("H", "HH", "SQL_TSI_HOUR")),
            Map.entry("Day", List.of("D", "DD", "SQL_TSI_DAY")),
            Map.entry("Week", List.of("WK", "WW", "SQL_TSI_WEEK")),
            Map.entry("Month", List.of("M", "MM", "SQL_TSI_MONTH")),
            Map.entry("Quarter", List.of("Q", "QQ", "SQL_TSI_QUARTER")),
            Map.entry("Year", List.of("YY", "YYYY", "SQL_TSI_YEAR"))));

    private Interval() {}

    static boolean isUnit(String word) {
        return UNITS.containsKey(word.toUpperCase(Locale.ROOT));
    }

    /** {@code day} for DAY, D, days. */
    static String unitName(String word) {
        return unit(word).toLowerCase(Locale.ROOT);
    }

    static FunctionCall of(String unit, Expression count) {
        return FunctionCall.of("toInterval" + unit(unit), count);
    }

    /** {@code '1 day'}. Several, as in {@code '1 day 2 hours'}, make a tuple. */
    static FunctionCall parse(String text) {
        List<FunctionCall> parts = new ArrayList<>();
        Matcher matcher = TEXT.matcher(text);
        for (int at = 0; at == 0 || at < text.length(); at = matcher.end()) {
            if (!matcher.region(at, text.length()).lookingAt()) {
                throw SyntaxErrors.because("INTERVAL '" + text + "' is not a number and a unit such as '1 day'");
            }
            parts.add(of(matcher.group(2), IntegerLiteral.of(Long.parseLong(matcher.group(1)))));
        }
        return parts.size() == 1 ? parts.getFirst() : FunctionCall.of("tuple", List.<Expression> copyOf(parts));
    }

    static FunctionCall extraction(String part, Expression time) {
        return switch (part.toUpperCase(Locale.ROOT)) {
            case "EPOCH" -> FunctionCall.of("toUnixTimestamp", time);
            case "DOW" -> FunctionCall.of("toDayOfWeek", time, IntegerLiteral.of(2));
            case "ISODOW" -> FunctionCall.of("toDayOfWeek", time);
            case "DOY" -> FunctionCall.of("toDayOfYear", time);
            case "ISOYEAR" -> FunctionCall.of("toISOYear", time);
            default -> FunctionCall.of(extractor(part), time);
        };
    }

    private static String extractor(String unit) {
        return switch (unit(unit)) {
            case "Day" -> "toDayOfMonth";
            case "Week" -> "toISOWeek";
            case "Nanosecond", "Microsecond" -> throw SyntaxErrors.notSupported("EXTRACT(" + unit + " FROM ...)");
            case String other -> "to" + other;
        };
    }

    private static String unit(String word) {
        String unit = UNITS.get(word.toUpperCase(Locale.ROOT));
        if (unit == null) {
            throw SyntaxErrors.because(
                    word + " is not a unit of time: SECOND, MINUTE, HOUR, DAY, WEEK, MONTH, QUARTER, YEAR");
        }
        return unit;
    }

    private static Map<String, String> bySpelling(Map<String, List<String>> shortForms) {
        Map<String, String> units = new HashMap<>();
        shortForms.forEach((unit, forms) -> {
            units.put(unit.toUpperCase(Locale.ROOT), unit);
            units.put(unit.toUpperCase(Locale.ROOT) + "S", unit);
            forms.forEach(form -> units.put(form, unit));
        });
        return Map.copyOf(units);
    }
}
