package io.millrace.formats.spreadsheet;

import io.millrace.values.calendar.CivilDate;
import java.time.LocalDate;
import java.time.Month;
import java.time.format.TextStyle;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A date as it was typed, perhaps with a time. It exists in at least one order.
 *
 * @param first with {@code second} and {@code third}, its numbers as they stand; year, month and day if the form is {@link #CLEAR}
 * @param form {@link #CLEAR}, or the separator and the digits of the last number, such as {@code /4}
 * @param time empty, or {@code HH:MM:SS} with its fraction and offset as in ISO 8601
 */
record DateSpelling(int first, int second, int third, String form, String time, int fractionDigits) {
    /** The year is first or the month is a name. */
    static final String CLEAR = "";
    private static final int LONGEST = 64;
    /** Years of two digits are read as POSIX does: 69 is 1969, and 68 is 2068. */
    private static final int FIRST_SHORT_YEAR = 69;
    private static final String TIME = "(?:(?:T|,? +| at )(?<hour>\\d\\d?):(?<minute>[0-5]\\d)(?::(?<second>[0-5]\\d)"
            + "(?:[.,](?<fraction>\\d{1,9}))?)?(?: ?(?<half>[AaPp])\\.?[Mm]\\.?)?"
            + "(?: ?(?<zone>Z|UTC|GMT|(?<hours>[-+][01]\\d)(?::?(?<minutes>[0-5]\\d))?))?)?";
    private static final String WEEKDAY = "(?:(?i:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? )?";
    private static final Pattern NUMBERS = Pattern
            .compile("(?<a>\\d{4}|\\d\\d?)(?<mark>[-/.]|\\. )(?<b>\\d\\d?)\\k<mark>(?<c>\\d{4}|\\d\\d?)" + TIME);
    private static final List<Pattern> NAMED = List.of(
            Pattern.compile(WEEKDAY + "(?<day>\\d\\d?)(?:st|nd|rd|th|\\.)?[- /]?(?<month>\\p{L}{3,10})\\.?,?[- /]?"
                    + "(?<year>\\d{4}|(?<=-)\\d\\d)" + TIME),
            Pattern.compile(
                    WEEKDAY + "(?<month>\\p{L}{3,10})\\.? (?<day>\\d\\d?)(?:st|nd|rd|th)?,? (?<year>\\d{4})" + TIME),
            Pattern.compile("(?<year>\\d{4})[年년] ?(?<month>\\d\\d?)[月월] ?(?<day>\\d\\d?)[日일]" + TIME));
    private static final Map<String, Integer> MONTHS = months();

    enum Order {
        DMY, MDY, YMD
    }

    private static Map<String, Integer> months() {
        Map<String, Integer> months = new HashMap<>(Map.of("sept", 9, "mrz", 3));
        for (Month month : Month.values()) {
            months.put(Integer.toString(month.getValue()), month.getValue());
            months.put("0" + month.getValue(), month.getValue());
            for (String language : List.of("en", "de", "fr", "es", "it", "pt", "nl")) {
                for (TextStyle style : List.of(TextStyle.FULL, TextStyle.SHORT, TextStyle.SHORT_STANDALONE)) {
                    months.putIfAbsent(
                            month.getDisplayName(style, Locale.of(language)).toLowerCase(Locale.ROOT).replace(".", ""),
                            month.getValue());
                }
            }
        }
        return Map.copyOf(months);
    }

    /** Null if the text is no date. */
    static @Nullable DateSpelling of(String text) {
        if (text.length() > LONGEST) {
            return null;
        }
        Matcher numbers = NUMBERS.matcher(text);
        if (numbers.matches()) {
            String a = numbers.group("a");
            String c = numbers.group("c");
            boolean isVersion = numbers.group("mark").equals(".") && numbers.end("c") < "01.02.03".length();
            if (a.length() == 4 ? c.length() == 4 : c.length() == 1 || isVersion && c.length() == 2) {
                return null;
            }
            return timed(Integer.parseInt(a), Integer.parseInt(numbers.group("b")), Integer.parseInt(c),
                    a.length() == 4 ? CLEAR : numbers.group("mark") + c.length(), numbers);
        }
        for (Pattern pattern : NAMED) {
            Matcher named = pattern.matcher(text);
            Integer month = named.matches() ? MONTHS.get(named.group("month").toLowerCase(Locale.ROOT)) : null;
            if (month != null) {
                return timed(fullYear(Integer.parseInt(named.group("year"))), month,
                        Integer.parseInt(named.group("day")), CLEAR, named);
            }
        }
        return null;
    }

    private static @Nullable DateSpelling timed(int first, int second, int third, String form, Matcher parts) {
        String time = "";
        String fraction = Objects.toString(parts.group("fraction"), "");
        if (parts.group("hour") != null) {
            int hour = Integer.parseInt(parts.group("hour"));
            String half = parts.group("half");
            if (hour > (half == null ? 23 : 12)) {
                return null;
            }
            hour = half == null ? hour : hour % 12 + (half.equalsIgnoreCase("p") ? 12 : 0);
            String zone = parts.group("zone") == null ? ""
                    : parts.group("hours") == null ? "Z"
                            : parts.group("hours") + ":" + Objects.toString(parts.group("minutes"), "00");
            time = (hour < 10 ? "0" : "") + hour + ":" + parts.group("minute") + ":"
                    + Objects.toString(parts.group("second"), "00") + (fraction.isEmpty() ? "" : "." + fraction) + zone;
        }
        DateSpelling date = new DateSpelling(first, second, third, form, time, fraction.length());
        return date.in(Order.DMY) != null || date.in(Order.MDY) != null || date.in(Order.YMD) != null ? date : null;
    }

    private static int fullYear(int year) {
        return year >= 100 ? year : year + (year < FIRST_SHORT_YEAR ? 2000 : 1900);
    }

    boolean hasShortYear() {
        return form.endsWith("2");
    }

    /** Null if there is no such day. */
    @Nullable
    LocalDate in(Order order) {
        if (form.equals(CLEAR)) {
            return day(first, second, third);
        }
        int lastAsYear = hasShortYear() ? fullYear(third) : third;
        return switch (order) {
            case DMY -> day(lastAsYear, second, first);
            case MDY -> day(lastAsYear, first, second);
            case YMD -> hasShortYear() ? day(fullYear(first), second, third) : null;
        };
    }

    private static @Nullable LocalDate day(int year, int month, int day) {
        return CivilDate.exists(year, month, day) ? LocalDate.of(year, month, day) : null;
    }
}
