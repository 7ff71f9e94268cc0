package io.millrace.formats.spreadsheet;

import java.util.List;

/**
 * A row of the answer to {@code INSERT … FORMAT Lenient}.
 *
 * @param kind finding, question, column, statement, row or count
 * @param choices of a question, the values that answer it
 */
public record ReportRow(String kind, String name, String value, String reason, List<String> choices) {
    public ReportRow {
        choices = List.copyOf(choices);
    }

    public static ReportRow of(String kind, String name, String value, String reason) {
        return new ReportRow(kind, name, value, reason, List.of());
    }

    public static ReportRow count(String name, long count) {
        return of("count", name, Long.toString(count), "");
    }
}
