package io.millrace.clustertests.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The folders in {@code deploy/examples}: each passes {@code millrace test}, and the pages describe them as they are. */
final class ExamplesIT {
    private static final Path EXAMPLES = Path.of(System.getProperty("basedir", "."), "../deploy/examples")
            .toAbsolutePath()
            .normalize();

    @TempDir
    private Path dir;

    static List<String> names() throws IOException {
        try (Stream<Path> all = Files.list(EXAMPLES)) {
            return all.filter(Files::isDirectory)
                    .map(folder -> EXAMPLES.relativize(folder).toString())
                    .sorted()
                    .toList();
        }
    }

    @Test
    void theIndexListsEveryExample() throws IOException {
        String index = Files.readString(EXAMPLES.resolve("README.md"));

        assertThat(names()).isNotEmpty().allSatisfy(name -> assertThat(index).contains("](" + name + "/README.md)"));
    }

    @ParameterizedTest
    @MethodSource("names")
    void itsPageShowsTheStoredAnswerOfItsMainQuery(String name) throws IOException {
        List<String> shown = Files.readAllLines(EXAMPLES.resolve(name).resolve("README.md"))
                .stream()
                .filter(line -> line.startsWith("│"))
                .map(line -> line.replaceAll(" *│ *", "\t").strip())
                .toList();

        List<String> stored = Files.readAllLines(EXAMPLES.resolve(name).resolve("tests/chart.tsv"));
        assertThat(shown).isNotEmpty().isEqualTo(stored.subList(1, stored.size()));
    }

    @ParameterizedTest
    @MethodSource("names")
    @Timeout(600)
    void itsTestsPass(String name) throws IOException, InterruptedException {
        Path output = dir.resolve("output.txt");
        Process process = new ProcessBuilder(Distribution.find().script().toString(), "test",
                EXAMPLES.resolve(name).toString())
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        int status;
        try {
            status = process.waitFor();
        } finally {
            process.destroy();
        }

        String text = Files.readString(output);
        assertThat(status).as(text).isZero();
        // A folder without queries passes too, so look for the one that deploy/examples/run needs.
        assertThat(text.lines()).contains("ok    chart");
    }
}
