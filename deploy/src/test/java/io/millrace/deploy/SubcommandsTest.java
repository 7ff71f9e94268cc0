package io.millrace.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tables in the scripts {@code jmh/run} and {@code cluster-tests/run} agree with the classes, the help texts and the manual. */
final class SubcommandsTest {
    private static final Path SOURCE_TREE = Path.of(System.getProperty("basedir", "."), "..")
            .toAbsolutePath()
            .normalize();
    private static final Pattern TABLE = Pattern.compile("(?ms)^subcommands=\"$.*?^\"$");
    private static final Pattern ROW = Pattern.compile("(?m)^ +(\\S+) +(\\S+) +\\S");
    private static final String NO_CLASS = "-";

    @TempDir
    private Path elsewhere;

    @Test
    void eachBenchmarkHasAMainClassWhoseHelpNamesIt() throws Exception {
        Path sources = SOURCE_TREE.resolve("jmh/src/main/java/io/millrace/jmh");
        for (Map.Entry<String, String> row : classesByName("jmh").entrySet()) {
            if (row.getValue().equals(NO_CLASS)) {
                assertHasHelpFile("jmh", row.getKey());
                continue;
            }
            Path main = sources.resolve(row.getValue().replace('.', '/') + ".java");
            assertThat(main).content().contains("void main(");
            // Some benchmarks keep their options, and with them their help, in another class of their package.
            assertThat(main.getParent()).as("the help of %s", row.getKey())
                    .isDirectoryContaining(file -> Files.isRegularFile(file)
                            && read(file).contains("@Command(name = \"./jmh/run " + row.getKey() + "\""));
        }
    }

    @Test
    void eachClusterTestHasItsClassAndItsHelp() throws Exception {
        for (Map.Entry<String, String> row : classesByName("cluster-tests").entrySet()) {
            assertHasHelpFile("cluster-tests", row.getKey());
            assertThat(read(SOURCE_TREE.resolve("cluster-tests/run"))).as("the case of %s", row.getKey())
                    .containsPattern("(?m)^(\\S+ \\| )*" + row.getKey() + "( \\| \\S+)*\\)");
            if (!row.getValue().equals(NO_CLASS)) {
                assertThat(SOURCE_TREE.resolve("cluster-tests/src/test/java"))
                        .isDirectoryRecursivelyContaining("glob:**/" + row.getValue() + ".java");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"jmh", "cluster-tests"})
    void theHelpAndTheErrorForAnUnknownNameListAllSubcommands(String tool) throws Exception {
        Set<String> names = classesByName(tool).keySet();
        assertThat(run(0, tool, "--help").lines().map(line -> line.strip().split(" ")[0])).containsAll(names);
        assertThat(run(2, tool, "nothing")).contains("there is no subcommand 'nothing'").contains(names);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jmh", "cluster-tests"})
    void pagesAndMessagesCiteOnlySubcommandsThatExist(String tool) throws IOException {
        Set<String> names = classesByName(tool).keySet();
        List<String> wrong = new ArrayList<>();
        for (Path file : DocumentLinks.filesUnder(SOURCE_TREE)) {
            // The changelog describes past releases too, and this test has wrong citations as examples.
            if (file.toString().matches(".*\\.(md|java|txt|yml)|\\.ci.*") && !file.endsWith("CHANGELOG.md")
                    && !file.endsWith("SubcommandsTest.java")) {
                wrongCitations(read(SOURCE_TREE.resolve(file)), tool, names)
                        .forEach(citation -> wrong.add(file + ": " + citation));
            }
        }
        assertThat(wrong).isEmpty();
    }

    @Test
    void findsUnknownSubcommandsAndSubcommandsThatAreCitedAsScripts() {
        assertThat(wrongCitations("""
                ./jmh/run compare, `jmh/run --help`, jmh/run help compare, jmh/README.md, io/millrace/jmh/compare,
                `jmh/run gone`, jmh/run help lost and ./jmh/compare.
                """, "jmh", Set.of("compare"))).containsExactly("jmh/run gone", "jmh/run help lost", "jmh/compare");
    }

    private static List<String> wrongCitations(String text, String tool, Set<String> names) {
        return Pattern.compile(tool + "(?<!millrace/" + tool + ")/(run (?:help )?+)?([a-z][a-z-]*+)(?![\\w/]|\\.\\w)")
                .matcher(text)
                .results()
                .filter(found -> found.group(1) == null ? names.contains(found.group(2))
                        : !names.contains(found.group(2)))
                .map(found -> found.group())
                .toList();
    }

    private void assertHasHelpFile(String tool, String name) throws IOException, InterruptedException {
        assertThat(run(0, tool, "help", name)).startsWith(tool + "/run " + name);
    }

    private static Map<String, String> classesByName(String tool) {
        String table = TABLE.matcher(read(SOURCE_TREE.resolve(tool).resolve("run")))
                .results()
                .findFirst()
                .orElseThrow()
                .group();
        Map<String, String> classes = ROW.matcher(table)
                .results()
                .collect(Collectors.toMap(row -> row.group(1), row -> row.group(2)));
        assertThat(classes).isNotEmpty();
        return classes;
    }

    /** Runs a tool's script in a directory outside the source tree, checks its exit status, and returns what it has printed. */
    private String run(int expectedStatus, String tool, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(SOURCE_TREE.resolve(tool).resolve("run").toString()));
        command.addAll(List.of(arguments));
        Process script = new ProcessBuilder(command).directory(elsewhere.toFile()).redirectErrorStream(true).start();
        String output = new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(script.waitFor()).as(output).isEqualTo(expectedStatus);
        return output;
    }

    /** Reads a file as ISO 8859-1, which takes any byte, because some test data is not UTF-8. */
    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
