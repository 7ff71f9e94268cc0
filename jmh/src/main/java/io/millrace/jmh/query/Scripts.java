package io.millrace.jmh.query;

import io.millrace.values.text.Utf8;
import java.util.List;

/** The files of statements beside this class. */
final class Scripts {
    private Scripts() {}

    static List<String> lines(String resource) {
        return Utf8.resource(Scripts.class, resource).lines().toList();
    }

    /** With the count in place of {@code $rows}. */
    static List<String> lines(String resource, long rowCount) {
        return lines(resource).stream().map(line -> line.replace("$rows", Long.toString(rowCount))).toList();
    }
}
