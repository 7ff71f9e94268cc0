package io.millrace.jmh.query;

import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The generators of rows for ClickBench's table. {@code NAME-columns.tsv} gives the columns that the queries read a skew like that of web
 * traffic, and the others get few values. {@code NAME-sources.sql} has what their expressions share.
 */
enum WebRows {
    /** A visitor has one address, site and browser, and stays for a few days. So sorted rows come in runs. */
    WEB("visitor", "seen", "words[1 + other % 17]"),
    /** Each column is drawn by itself, so only the first of the sorting key come in runs. */
    INDEPENDENT("$hash", "toDateTime('2013-07-01 00:00:00', 'UTC') + $hash % 2678400", "toString(other % 17)");

    private final String number;
    private final String time;
    private final String word;

    WebRows(String number, String time, String word) {
        this.number = number;
        this.time = time;
        this.word = word;
    }

    private String file(String suffix) {
        return name().toLowerCase(Locale.ROOT) + suffix;
    }

    /** The query that the expressions select from. */
    String sources(int rowCount) {
        return Scripts.lines(file("-sources.sql"), rowCount).getFirst();
    }

    /** In the file, {@code $hash} is 64 random bits and {@code $dice} a fraction below 1, both of that column alone. */
    String expression(String column, String type, int position, int rowCount) {
        Map<String, String> skewed = Scripts.lines(file("-columns.tsv"), rowCount)
                .stream()
                .map(line -> line.split("\t", 2))
                .collect(Collectors.toMap(cells -> cells[0], cells -> cells[1]));
        return skewed.getOrDefault(column, fewValues(type, position))
                .replace("$hash", randomBits(2 * position))
                .replace("$dice", "(" + randomBits(2 * position + 1) + " % 1000003 / 1000003)");
    }

    private static String randomBits(int series) {
        return "intHash64(number + " + ((series + 16L) << 32) + ")";
    }

    private String fewValues(String type, int position) {
        return switch (type) {
            case "TIMESTAMP" -> time;
            case "TEXT", "VARCHAR", "CHAR" -> "if(" + number + " % " + (position + 9) + " = 0, " + word + ", '')";
            default -> number + " % " + (position + 2);
        };
    }
}
