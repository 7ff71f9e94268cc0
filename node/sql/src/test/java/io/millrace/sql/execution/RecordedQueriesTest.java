package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Queries with what ClickHouse 26.7 answered them: names, types and rows as TabSeparatedWithNamesAndTypes, or the error.
 * A case is a line with the query and lines that start with two spaces with the answer. An error may be its code alone.
 * After a line {@code ~~ entry} or {@code ?? reason} comes Millrace's own answer; see {@link CorpusTest}.
 * {@code -Dqueries=PATTERN} runs only the files whose names match.
 */
class RecordedQueriesTest {
    private static final FormatSettings SETTINGS = FormatSettings.defaults(ZoneOffset.UTC);
    private static final String ONLY_FILES = System.getProperty("queries", ".*");

    @TestFactory
    Stream<DynamicTest> answersAsClickHouseDoes() throws IOException, URISyntaxException {
        List<DynamicTest> tests = new ArrayList<>();
        for (String file : files()) {
            for (List<String> recorded : cases(file)) {
                String query = recorded.getFirst();
                List<String> expected = recorded.subList(1, recorded.size());
                tests.add(DynamicTest.dynamicTest(file + ": " + query,
                        () -> assertThat(answer(query, expected.getFirst().matches("  !! \\d+"))).isEqualTo(expected)));
            }
        }
        assertThat(tests).hasSizeGreaterThan(150);
        return tests.stream().filter(test -> test.getDisplayName().split(":", 2)[0].matches(ONLY_FILES));
    }

    private static List<String> files() throws IOException, URISyntaxException {
        Path refused = Path.of(RecordedQueriesTest.class.getResource("refused.txt").toURI());
        try (Stream<Path> all = Files.list(refused.getParent())) {
            return all.filter(file -> !file.equals(refused))
                    .map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".txt"))
                    .sorted()
                    .toList();
        }
    }

    private static List<List<String>> cases(String file) throws IOException {
        List<List<String>> cases = new ArrayList<>();
        try (InputStream in = RecordedQueriesTest.class.getResourceAsStream(file)) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n")) {
                if (line.startsWith("  ~~ ") || line.startsWith("  ?? ")) {
                    cases.getLast().subList(1, cases.getLast().size()).clear();
                } else if (line.startsWith("  ")) {
                    cases.getLast().add(line);
                } else {
                    cases.add(new ArrayList<>(List.of(line)));
                }
            }
        }
        return cases;
    }

    private static List<String> answer(String sql, boolean isCodeEnough) {
        List<String> lines = new ArrayList<>();
        try {
            Query query = ((Statement.SelectStatement) SqlParser.parse(sql).statement()).query();
            try (SelectResult result = SelectExecutor.execute(query, QueryContext.builder(Principal.NODE).build(),
                    new MemoryTables())) {
                List<Field> fields = result.schema().fields();
                lines.add("  => "
                        + String.join("\t", result.names().stream().map(RecordedQueriesTest::escaped).toList()));
                lines.add("  => "
                        + String.join("\t", fields.stream().map(f -> escaped(f.declaredType().text())).toList()));
                Block block;
                while ((block = result.next()) != null) {
                    for (int row = 0; row < block.rowCount(); row++) {
                        lines.add("  => " + row(block, row));
                    }
                }
                for (Block extra : Stream.concat(result.totals().stream(), result.extremes().stream()).toList()) {
                    lines.add("  => ");
                    IntStream.range(0, extra.rowCount()).forEach(row -> lines.add("  => " + row(extra, row)));
                }
            }
        } catch (UserException e) {
            lines.clear();
            String text = isCodeEnough ? Integer.toString(e.code().number()) : e.describe();
            lines.add("  !! " + text.substring(0, Math.min(400, text.length())));
        }
        return lines;
    }

    private static String row(Block block, int row) {
        List<String> values = new ArrayList<>();
        for (int c = 0; c < block.columns().size(); c++) {
            ByteSink text = new ByteSink(64);
            block.schema().field(c).type().newWriter(SETTINGS).escaped(Columns.full(block.column(c)), row, text);
            values.add(text.copyString());
        }
        return String.join("\t", values);
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\\\")
                .replace("\t", "\\t")
                .replace("\n", "\\n")
                .replace("'", "\\'")
                .replace("\0", "\\0");
    }
}
