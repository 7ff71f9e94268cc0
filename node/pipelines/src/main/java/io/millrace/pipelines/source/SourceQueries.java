package io.millrace.pipelines.source;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The SELECTs that read a source table by its key. A key is a list with the text that each of its values has in a mirror.
 *
 * @param key columns that have a reading
 */
public record SourceQueries(SourceConnection source, SourceTable table, List<SourceField> key) {

    /** @param last empty to begin with the first row */
    public String after(List<SourceField> columns, Optional<List<byte[]>> last, int limit) {
        return select(columns) + last.map(values -> " WHERE " + isAfter(literals(values))).orElse("") + " ORDER BY "
                + orders() + " LIMIT " + limit;
    }

    /** The source compares texts by its own collation, so the result may have other keys too. */
    public String withKeys(List<SourceField> columns, List<List<byte[]>> keys) {
        return select(columns) + " WHERE (" + orders() + ") IN ("
                + (source instanceof PostgreSqlConnection ? "VALUES " : "")
                + keys.stream()
                        .map(each -> "(" + String.join(", ", literals(each)) + ")")
                        .collect(Collectors.joining(", "))
                + ")";
    }

    /** The table has an alias, so that ORDER BY cannot mean a selected expression of the same name. */
    private String select(List<SourceField> columns) {
        return columns.stream()
                .map(column -> column.read().expression())
                .collect(Collectors.joining(", ", "SELECT ", " FROM " + table.quotedName() + " t"));
    }

    private String orders() {
        return key.stream().map(column -> column.read().order()).collect(Collectors.joining(", "));
    }

    private List<String> literals(List<byte[]> values) {
        return IntStream.range(0, key.size()).mapToObj(i -> source.literal(key.get(i), values.get(i))).toList();
    }

    /** PostgreSQL finds the start in its index only for a comparison of rows, and MySQL only for one that is written out. */
    private String isAfter(List<String> values) {
        if (source instanceof PostgreSqlConnection) {
            return "(" + orders() + ") > (" + String.join(", ", values) + ")";
        }
        return beyond(key.stream().map(column -> column.read().order()).toList(), values, ">", ">");
    }

    /**
     * Returns the comparison of two tuples, written out column by column.
     *
     * @param strict {@code <} or {@code >}
     * @param last the operator for the last column
     */
    public static String beyond(List<String> columns, List<String> values, String strict, String last) {
        String condition = columns.getLast() + " " + last + " " + values.getLast();
        for (int i = columns.size() - 2; i >= 0; i--) {
            condition = "(" + columns.get(i) + " " + strict + " " + values.get(i) + " OR " + columns.get(i) + " = "
                    + values.get(i) + " AND " + condition + ")";
        }
        return condition;
    }
}
