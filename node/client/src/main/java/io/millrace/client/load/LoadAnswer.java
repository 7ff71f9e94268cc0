package io.millrace.client.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.api.terminal.TextTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The node's answer about one file, as text for a terminal. The file's content cannot send control codes to the terminal. */
record LoadAnswer(List<JsonNode> answer) {
    private static final int PREVIEW_CHARS = 40;

    private Stream<JsonNode> ofKind(String kind) {
        return answer.stream().filter(row -> row.path("kind").asText().equals(kind));
    }

    private static String text(JsonNode row, String column) {
        return TextTable.oneLine(row.path(column).asText());
    }

    String findings(String file) {
        return ofKind("finding")
                .map(row -> String.format(Locale.ROOT, "  %-12s %s. %s%n", text(row, "name"), text(row, "value"),
                        text(row, "reason")))
                .collect(Collectors.joining("", file + System.lineSeparator(), ""));
    }

    Optional<String> question() {
        return ofKind("question").map(row -> row.path("reason").asText()).findFirst();
    }

    Optional<String> statement() {
        return ofKind("statement").map(row -> row.path("value").asText()).findFirst();
    }

    static String shown(String statement) {
        return String.format("%n%s;%n%n", statement.replaceAll("[\\p{Cc}&&[^\n]]", "?"));
    }

    String preview() throws IOException {
        TextTable table = TextTable.plain(ofKind("column").map(row -> text(row, "name")).toList());
        List<JsonNode> rows = ofKind("row").toList();
        for (JsonNode row : rows) {
            List<String> cells = new ArrayList<>();
            for (JsonNode cell : new ObjectMapper().readTree(row.path("value").asText())) {
                String text = cell.isNull() ? "NULL" : TextTable.oneLine(cell.asText());
                cells.add(text.length() > PREVIEW_CHARS ? text.substring(0, PREVIEW_CHARS) + "..." : text);
            }
            table.row(cells);
        }
        return rows.isEmpty() ? "" : String.format("%s%n%n", String.join(System.lineSeparator(), table.lines()));
    }

    Optional<Long> count(String name) {
        return ofKind("count").filter(row -> row.path("name").asText().equals(name))
                .map(row -> row.path("value").asLong())
                .findFirst();
    }

    String outcome(String table) {
        long loaded = count("loaded").orElseThrow();
        long repeated = count("already_loaded").orElseThrow();
        if (repeated == 0) {
            return loaded == 0 ? "it has no rows for " + table + "." : rows(loaded) + " loaded into " + table + ".";
        }
        return loaded == 0
                ? "not loaded, because the same content (" + rows(repeated) + ") was loaded into " + table
                        + " before. To add it again, use --again."
                : rows(loaded) + " loaded into " + table + "; " + rows(repeated) + " had been loaded before.";
    }

    static String rows(long count) {
        return String.format(Locale.ROOT, "%,d row%s", count, count == 1 ? "" : "s");
    }
}
