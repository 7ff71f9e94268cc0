package io.millrace.client.pipe;

import io.millrace.api.terminal.TextTable;
import io.millrace.sql.syntax.SecretText;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The rows of {@code proposePipeline}, and the script that they make. Pure. */
record ProposalScript(String topic, List<Row> rows) {
    private static final int WIDTH = 120;
    private static final int SHOWN_REJECTIONS = 5;
    private static final int SHOWN_CHARS = 200;
    /** Notes that the script omits: their values are for programs, and the statements say the same. */
    private static final Set<String> UNSHOWN_NOTES = Set.of("target", "queue", "lake", "time", "query");

    record Row(String kind, String name, String value, String reason) {}

    List<Row> of(String kind) {
        return rows.stream().filter(row -> row.kind().equals(kind)).toList();
    }

    /** The value of a note that every proposal has. */
    String note(String name) {
        return of("note").stream().filter(row -> row.name().equals(name)).findFirst().orElseThrow().value();
    }

    Optional<Row> findStatement(String name) {
        return of("statement").stream().filter(row -> row.name().equals(name)).findFirst();
    }

    /** Masks each value separately: words in a comment, such as "named collection", would make all literals look like secrets. */
    ProposalScript withoutPasswords() {
        return new ProposalScript(topic, rows.stream()
                .map(row -> new Row(row.kind(), row.name(), hidden(row), row.reason()))
                .toList());
    }

    /** The secrets of a proposed Iceberg table all have names, so the rest of its statement can stay. */
    private static String hidden(Row row) {
        return row.kind().equals("statement") && row.name().equals("lake") ? SecretText.hideInQuery(row.value())
                : SecretText.hide(row.value());
    }

    /** SQL, with all else in comments. */
    String text() {
        StringBuilder out = new StringBuilder();
        of("format").forEach(format -> comment(out,
                "Topic " + topic + ", in the format " + format.value() + ". " + format.reason()));
        of("note").stream()
                .filter(note -> !UNSHOWN_NOTES.contains(note.name()))
                .forEach(note -> {
                    comment(out, note.reason());
                    if (note.name().equals("connector")) {
                        note.value().lines().forEach(line -> out.append("--   ").append(oneLine(line)).append('\n'));
                    }
                });
        List<Row> rejected = of("rejected");
        for (Row message : rejected.subList(0, Math.min(rejected.size(), SHOWN_REJECTIONS))) {
            out.append("--\n");
            comment(out, "Rejected, at partition:offset " + message.name() + ": " + message.reason());
            out.append("--   ").append(oneLine(shortened(message.value()))).append('\n');
        }
        String withColumns = findStatement("lake").isPresent() ? "lake" : "table";
        for (Row statement : of("statement")) {
            out.append('\n');
            comment(out, statement.reason());
            if (statement.name().equals(withColumns)) {
                int width = of("column").stream()
                        .mapToInt(column -> column.name().length())
                        .filter(n -> n <= 30)
                        .max()
                        .orElse(1);
                of("column").forEach(column -> out.append(("--   %-" + width + "s  %s\n")
                        .formatted(oneLine(column.name()), oneLine(column.reason()))));
            }
            out.append(TextTable.printableSql(statement.value())).append(";\n");
        }
        return out.toString();
    }

    private static void comment(StringBuilder out, String text) {
        StringBuilder line = new StringBuilder("--");
        for (String word : oneLine(text).split(" +", -1)) {
            if (line.length() > 2 && line.length() + 1 + word.length() > WIDTH) {
                out.append(line).append('\n');
                line.setLength(2);
            }
            line.append(' ').append(word);
        }
        out.append(line).append('\n');
    }

    /** A line break in a message would end the comment, and make SQL of what follows. */
    private static String oneLine(String text) {
        return TextTable.oneLine(text);
    }

    private static String shortened(String text) {
        return text.codePointCount(0, text.length()) <= SHOWN_CHARS ? text
                : text.substring(0, text.offsetByCodePoints(0, SHOWN_CHARS)) + "…";
    }
}
