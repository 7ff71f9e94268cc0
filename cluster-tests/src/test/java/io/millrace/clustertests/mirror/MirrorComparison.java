package io.millrace.clustertests.mirror;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.clustertests.mirror.SourceDatabase.Kind;
import io.millrace.clustertests.mirror.SourceDatabase.SourceColumn;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Compares a mirrored database with its source: the names and order of the columns, and each value, by the manual's rules.
 *
 * @param hasSchemas without them, only texts and integers are the source's values
 */
record MirrorComparison(SourceDatabase source, SqlClient sql, String database, boolean hasSchemas) {
    private static final ObjectMapper JSON = new ObjectMapper()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);
    private static final int SHOWN_CHARS = 300;

    /** By table; empty if all are equal. A table without rows may have no mirror yet. */
    Map<String, String> differences(Predicate<String> isCompared) throws IOException, InterruptedException {
        Map<String, List<SourceColumn>> tables = new TreeMap<>(source.tables());
        tables.keySet().removeIf(isCompared.negate());
        Map<String, List<String>> rows = source.rows(tables);
        Map<String, List<String>> mirrored = columns();
        Map<String, String> differences = new TreeMap<>();
        for (Map.Entry<String, List<SourceColumn>> table : tables.entrySet()) {
            List<String> expected = rows.getOrDefault(table.getKey(), List.of());
            List<String> names = mirrored.get(table.getKey());
            Optional<String> difference = names != null ? difference(table.getKey(), table.getValue(), names, expected)
                    : Optional.of("no table").filter(_ -> !expected.isEmpty());
            difference.ifPresent(text -> differences.put(table.getKey(), text));
        }
        return differences;
    }

    /** By table, without Millrace's own. */
    Map<String, List<String>> columns() throws IOException, InterruptedException {
        return sql.rows("SELECT table, replaceAll(name, '''', '_') FROM system.columns WHERE database = '" + database
                + "' AND NOT startsWith(name, '_cdc_') ORDER BY table, position")
                .stream()
                .collect(Collectors.groupingBy(List::getFirst, Collectors.mapping(List::getLast, Collectors.toList())));
    }

    private Optional<String> difference(String table, List<SourceColumn> columns, List<String> names,
            List<String> expected)
            throws IOException, InterruptedException {
        Optional<String> ofNames = differenceOfNames(columns, names);
        if (ofNames.isPresent()) {
            return ofNames;
        }
        String bytes = columns.stream()
                .filter(column -> column.kind() == Kind.BYTES)
                .map(column -> "lower(hex(`" + column.name() + "`)) AS `" + column.name() + "`")
                .collect(Collectors.joining(", "));
        return differenceOfRows(columns, expected, sql
                .run("SELECT * " + (bytes.isEmpty() ? "" : "REPLACE (" + bytes + ")") + " FROM `" + database
                        + "`.`" + table + "` SETTINGS output_format_json_quote_denormals = 1 FORMAT JSONCompactEachRow")
                .lines()
                .toList());
    }

    static Optional<String> differenceOfNames(List<SourceColumn> columns, List<String> names) {
        // A name in Avro has no spaces or quotes.
        List<String> wanted = columns.stream().map(column -> column.name().replaceAll("\\W", "_")).toList();
        return Optional.of("the columns are " + names + ", not " + wanted)
                .filter(_ -> !names.stream().map(name -> name.replaceAll("\\W", "_")).toList().equals(wanted));
    }

    /** Each row is a JSON array. Bytes are in hexadecimal digits. */
    Optional<String> differenceOfRows(List<SourceColumn> columns, List<String> expected, List<String> found)
            throws IOException {
        // Both lists are sorted, so an equal row is always the first of those that are left.
        Deque<String> lacking = new ArrayDeque<>(canonical(expected, columns));
        List<String> surplus = new ArrayList<>(canonical(found, columns));
        surplus.removeIf(lacking::remove);
        return Optional.of(lacking.size() + " rows are lacking" + shown(lacking) + ", and " + surplus.size()
                + " are not the source's"
                + shown(surplus)).filter(_ -> !lacking.isEmpty() || !surplus.isEmpty());
    }

    private static String shown(SequencedCollection<String> rows) {
        return rows.isEmpty() ? ""
                : " " + rows.getFirst()
                        .replaceAll("([^|]{20})[^|]{20,}", "$1…")
                        .replaceFirst("(?s)(.{" + SHOWN_CHARS + "}).+", "$1…");
    }

    private List<String> canonical(List<String> rows, List<SourceColumn> columns) throws IOException {
        List<String> texts = new ArrayList<>();
        for (String row : rows) {
            JsonNode values = JSON.readTree(row);
            texts.add(IntStream.range(0, columns.size())
                    .filter(i -> hasSchemas
                            || (columns.get(i).kind().compareTo(Kind.INTEGER) <= 0 && !columns.get(i).isArray()))
                    .mapToObj(i -> columns.get(i).isArray()
                            ? values.get(i)
                                    .valueStream()
                                    .map(value -> canonical(value, columns.get(i).kind()))
                                    .toList()
                                    .toString()
                            : canonical(values.get(i), columns.get(i).kind()))
                    .collect(Collectors.joining("|")));
        }
        return texts.stream().sorted().toList();
    }

    private static String canonical(JsonNode value, Kind kind) {
        String text = value.asText();
        if (value.isNull()) {
            return "NULL";
        }
        return switch (kind) {
            case TEXT, BYTES -> "'" + text + "'";
            case INTEGER, NUMBER ->
                text.matches("(?i)-?(nan|inf).*") ? text.toLowerCase(Locale.ROOT).replace("inity", "")
                        : new BigDecimal(text).stripTrailingZeros().toString();
            case DATE -> text.equals("infinity") || text.compareTo("2299-12-31") > 0 ? "2299-12-31"
                    : text.compareTo("1900-01-01") < 0 ? "1900-01-01" : text;
            case TIMESTAMP, TIME -> switch (text) {
                case "infinity" -> "9999-12-31 23:59:59.999999";
                case "-infinity" -> "0000-01-01 00:00:00";
                default -> text.replace('T', ' ')
                        .replace("+00:00", "")
                        .replaceFirst("(\\.\\d*?)0*$", "$1")
                        .replaceFirst("\\.$", "");
            };
        };
    }
}
