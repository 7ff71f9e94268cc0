package io.millrace.clustertests.mirror;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** The programs that {@code cluster-tests/run} has installed. */
final class Programs {
    static final String HOST = "127.0.0.1";
    static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Path TARGET = Path.of(System.getProperty("basedir", ""))
            .toAbsolutePath()
            .resolveSibling("target");

    private Programs() {}

    /** Skips the test if it is not there. */
    static Path require(String path) {
        return require("debezium/" + path, "install-debezium --mysql");
    }

    /** As {@link #require(String)}, for a path in {@code target} that this subcommand installs. */
    static Path require(String path, String subcommand) {
        Assumptions.assumeTrue(Files.exists(TARGET.resolve(path)),
                path + " is missing: run cluster-tests/run " + subcommand);
        return TARGET.resolve(path);
    }

    static List<String> java(int heapMb, String... arguments) {
        return Stream.concat(
                Stream.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx" + heapMb + "m",
                        "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"),
                Stream.of(arguments)).toList();
    }

    /** Returns what it printed. */
    static String run(List<String> command, String input) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(StandardCharsets.UTF_8));
            }
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IOException(command.getFirst() + " has failed: " + output);
            }
            return output;
        } finally {
            process.destroyForcibly();
        }
    }
}
