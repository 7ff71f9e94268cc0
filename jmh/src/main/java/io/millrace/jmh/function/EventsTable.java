package io.millrace.jmh.function;

import io.millrace.values.text.Utf8;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The table that the expressions read. {@code columns.tsv} has an expression for each column, which may use the columns above it. Each
 * {@code $hash} in it is 64 random bits of its own, and the same in both engines.
 */
final class EventsTable {
    private static final Pattern HASH = Pattern.compile("\\$hash");

    private EventsTable() {}

    static String statement(int rowCount) {
        String file = HASH.matcher(Utf8.resource(EventsTable.class, "columns.tsv"))
                .replaceAll(place -> "intHash64(number + " + ((long) place.start() << 32) + ")");
        // A subquery for each column keeps either engine from computing a column again for each of its uses.
        String query = "SELECT number FROM numbers(" + rowCount + ")";
        List<String[]> columns = file.lines().map(line -> line.split("\t", 2)).toList();
        for (String[] column : columns) {
            query = "SELECT *, " + column[1] + " AS " + column[0] + " FROM (" + query + ")";
        }
        return "CREATE TABLE events ENGINE = Memory AS SELECT "
                + columns.stream().map(column -> column[0]).collect(Collectors.joining(", ")) + " FROM (" + query + ")";
    }
}
