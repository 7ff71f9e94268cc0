package io.millrace.server.it.lake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Reads all rows of an Iceberg table in a directory with pyiceberg. */
public final class LakeLines {
    /** Makes Millrace's answers spell NULL as Python does. */
    public static final String LIKE_PYTHON = " SETTINGS format_tsv_null_representation = 'None'";

    private static final Path PYTHON = Path
            .of(System.getProperty("millrace.tests.python", "../../target/pyiceberg/bin/python"));

    private LakeLines() {}

    public static void assumeInstalled() {
        assumeTrue(Files.isExecutable(PYTHON),
                "pyiceberg is missing: run cluster-tests/run install-pyiceberg, or set -Dmillrace.tests.python");
    }

    /** Returns the rows as TabSeparated. */
    public static List<String> of(Path table) throws IOException, InterruptedException {
        Path output = table.resolveSibling(table.getFileName() + ".tsv");
        Process reader = new ProcessBuilder(PYTHON.toString(), "../../cluster-tests/src/test/python/print_lake.py",
                table.toString(), "*")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(reader.waitFor(Duration.ofMinutes(2))).isTrue();
            assertThat(reader.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            reader.destroyForcibly();
        }
        return Files.readAllLines(output);
    }
}
