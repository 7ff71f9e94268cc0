package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.input.InputFormats;
import io.millrace.formats.output.OutputFormats;
import io.millrace.sql.table.TableFunctionNames;
import io.millrace.sql.table.TopicCall;
import io.millrace.values.registry.DataTypes;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * The recorded answers as a whole: their differences from ClickHouse are the documented ones, and they use everything that the registries
 * have. Other tests run the cases. CONTRIBUTING.md describes the notation.
 */
class CorpusTest {
    /** AvroTest and ProtobufSchemasTest have their messages, and a schema registry for them. */
    private static final Set<String> NEED_A_REGISTRY = Set.of("AvroConfluent", "ProtobufConfluent");

    private static List<RecordedCase> cases;
    private static List<String> topics;

    @BeforeAll
    static void read() throws IOException {
        cases = RecordedCase.all();
        topics = Files.readAllLines(RecordedCase.ROOT.resolve("docs/reference/differences.md"))
                .stream()
                .dropWhile(line -> !line.equals("## Different answers"))
                .dropWhile(line -> !line.startsWith("|---"))
                .skip(1)
                .takeWhile(line -> line.startsWith("| "))
                .map(row -> row.substring(2, row.indexOf(" | ")).replace("`", ""))
                .toList();
    }

    @Test
    void eachDifferenceIsDocumented() throws IOException {
        List<RecordedCase> differences = cases.stream()
                .filter(RecordedCase::hasTwoAnswers)
                .sorted(Comparator.comparing(RecordedCase::topic))
                .toList();
        Files.write(Files.createDirectories(RecordedCase.ROOT.resolve("node/sql/target")).resolve("differences.txt"),
                differences.stream().map(RecordedCase::toString).toList());
        assertThat(differences).filteredOn(c -> !topics.contains(c.topic()))
                .as("without a topic in docs/reference/differences.md")
                .isEmpty();
    }

    @Test
    void eachDocumentedDifferenceExists() {
        assertThat(cases).filteredOn(c -> !c.topic().isEmpty() && !c.hasTwoAnswers())
                .as("marked, but the same")
                .isEmpty();
        assertUsed("topics of docs/reference/differences.md", topics.stream(),
                cases.stream().map(RecordedCase::topic).collect(Collectors.toSet()));
    }

    @Test
    void eachFunctionHasACase() {
        Set<String> called = used("\\b(\\w++)\\(");
        FunctionCatalog.all().stream().filter(f -> called.contains(f.name())).forEach(f -> called.add(f.mainName()));
        assertUsed("functions", FunctionCatalog.all().stream().map(FunctionCatalog.Listed::mainName), called);
    }

    @Test
    void eachTableFunctionHasACase() {
        // ClickHouse has no functions on topics to record. TopicCases has their cases.
        List<String> own = Stream.of(TopicCall.Kind.values()).map(TopicCall.Kind::function).toList();
        assertUsed("table functions", TableFunctionNames.ALL.stream().filter(name -> !own.contains(name)),
                used("(?i)(?:FROM|JOIN|FUNCTION) (\\w+)\\("));
    }

    @Test
    void eachTypeHasACase() {
        Set<String> words = used("\\b([A-Z]\\w+)");
        assertUsed("types", DataTypes.families().stream().map(family -> family.names().getFirst()), words);
    }

    @Test
    void eachFormatHasACase() {
        assertUsed("formats",
                Stream.concat(InputFormats.names().stream(), OutputFormats.WITHOUT_READER.stream())
                        .filter(name -> !NEED_A_REGISTRY.contains(name)),
                used("(?:^> |FORMAT |format\\('?)(\\w+)"));
    }

    @Test
    void tellsBothAnswersApart() {
        String text = "# name\n  ?? why\nA\n  => 1\nB\n  | more\n  ~~ Topic\n  !! 48 text\nC\n  !! 6\n  ~~ Gone\n  !! 6 text\n";
        assertThat(RecordedCase.of("a.txt", text).map(c -> c.topic() + " " + c.hasTwoAnswers() + " " + c.isRefused()))
                .containsExactly(" false false", "Topic true true", "Gone false true");
    }

    /** The first group of all matches in the questions that have a result. */
    private static Set<String> used(String regexp) {
        Pattern pattern = Pattern.compile(regexp);
        return cases.stream()
                .filter(c -> !c.isRefused())
                .flatMap(c -> pattern.matcher(c.question()).results())
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(HashSet::new));
    }

    private static void assertUsed(String what, Stream<String> names, Set<String> used) {
        assertThat(names.filter(name -> !used.contains(name)).distinct().collect(Collectors.joining(" ")))
                .as("%s without a recorded case", what)
                .isEmpty();
    }
}
