package io.millrace.sql.execution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A case from any file of recorded answers, as text.
 *
 * @param topic of a known difference, from docs/reference/differences.md; empty for other cases
 */
record RecordedCase(String file, String question, String theirs, String topic, String ours) {
    static final Path ROOT = Path.of(System.getProperty("basedir", "."), "../..");

    private static final List<String> FOLDERS = List.of("node/sql/src/test/resources/io/millrace/sql/execution",
            "node/server/src/test/resources/io/millrace/server/main/statements",
            "kafka-ingest/formats/src/test/resources/golden");
    private static final Pattern STATEMENT = Pattern.compile("(?md)^([^ #\n].*\n(?: {2}\\| .*\n)*+)(?: {2}\\?\\? .*\n)?"
            + "((?: {2}[=!].*\n)*+)(?: {2}~~ (.*)\n((?: {2}.*\n)*+))?");
    private static final Pattern FORMAT = Pattern
            .compile("(?md)^(> .*\n<.*\n)(?:\\? .*\n)?((?:[=!#$].*\n)*+)(?:~ (.*)\n((?:.+\n)*+))?");

    static List<RecordedCase> all() throws IOException {
        List<RecordedCase> cases = new ArrayList<>();
        for (String folder : FOLDERS) {
            try (Stream<Path> files = Files.list(ROOT.resolve(folder))) {
                for (Path file : files.filter(each -> each.toString().matches(".*\\.(txt|tsv)")).sorted().toList()) {
                    cases.addAll(of(file.getFileName().toString(), Files.readString(file) + "\n").toList());
                }
            }
        }
        return cases;
    }

    static Stream<RecordedCase> of(String file, String text) {
        return switch (file) {
            case "refused.txt", "states.tsv", "schemaless.tsv", "capnp-layouts.txt", "avro-all-types.txt" ->
                Stream.empty();
            case "access_texts.tsv", "shown_grants.tsv" -> rows(text, "\t", 2)
                    .map(c -> new RecordedCase(file, c[0] + "\n", c[1], cell(c, 3), c.length > 2 ? c[2] : c[1]));
            case "typed_input.tsv" ->
                rows(text, "\t", 4).map(c -> new RecordedCase(file, "to " + c[1] + "\n", c[2], cell(c, 4), c[3]));
            case "avro-inputs.txt" -> rows(text, " | ", 6)
                    .map(c -> new RecordedCase(file, "> Avro | " + c[2] + " | " + c[0] + "\n", c[4], cell(c, 6), c[5]));
            case "all-types.txt", "arrow-files.txt", "orc-files.txt",
                    "parquet-files.txt" ->
                rows(text, "|", 3).map(c -> c.length > 3
                        ? new RecordedCase(file, "> " + c[0] + " | " + c[1] + "\n", c[3], cell(c, 4), "same")
                        : new RecordedCase(file, "> " + c[0] + "\n", "same", "", "same"));
            default -> (text.startsWith("> ") ? FORMAT : STATEMENT).matcher(text)
                    .results()
                    .map(m -> m.group(3) == null
                            ? new RecordedCase(file, m.group(1), m.group(2), "", m.group(2))
                            : new RecordedCase(file, m.group(1), m.group(2), m.group(3), m.group(4)));
        };
    }

    /** The lines with at least so many cells. */
    private static Stream<String[]> rows(String text, String separator, int cellCount) {
        return text.lines()
                .filter(line -> !line.startsWith("# "))
                .map(line -> line.split(Pattern.quote(separator), -1))
                .filter(cells -> cells.length >= cellCount);
    }

    private static String cell(String[] cells, int index) {
        return index < cells.length ? cells[index] : "";
    }

    boolean isRefused() {
        return ours.stripLeading().startsWith("!");
    }

    boolean hasTwoAnswers() {
        return !theirs.equals(ours) && !withoutMessage(theirs).equals(withoutMessage(ours));
    }

    private static String withoutMessage(String answer) {
        return answer.replaceFirst("(?s)^ *!+ (?:Code: )?(\\d+).*", "!$1");
    }

    @Override
    public String toString() {
        return "[%s] %s: %sClickHouse:\n%s\nMillrace:\n%s\n".formatted(topic, file, question, theirs.stripTrailing(),
                ours.stripTrailing());
    }
}
