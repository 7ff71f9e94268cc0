package io.millrace.deploy.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What people see of the demo when they hurt it, and when they end it. */
class DemoIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    private Path screen() {
        return directory.resolve("screen");
    }

    private static Process java(Path output, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m", "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        // the demo knows a node by its command line, of which Java shows nothing beyond some kilobytes
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        return builder.start();
    }

    /** The group of the first line that says so. */
    private String await(Process demo, String pattern) throws IOException, InterruptedException {
        long endNs = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            String text = Files.readString(screen());
            Matcher found = Pattern.compile(pattern).matcher(text);
            if (found.find()) {
                return found.group(1);
            }
            assertThat(demo.isAlive() && System.nanoTime() < endNs).as("'%s' comes after %s", pattern, text).isTrue();
            Thread.sleep(50);
        }
    }

    @Test
    void aNodeThatIsKilledAndStartedAgainBelongsToItAndItsEndIsNoFailure() throws Exception {
        Process demo = java(screen(), DemoMain.class.getName(), "--nodes", "1", "--partitions", "1", "--events",
                "1000", "--keep", directory.resolve("kept").toString());
        Process again = null;
        try {
            long killed = Long.parseLong(await(demo, "node1: .* pid (\\d+)"));
            await(demo, "(Running until Ctrl-C)");
            Files.writeString(Path.of(await(demo, "your files: +(.*?)  [(]"), "answer.csv"), "42\n");
            URI query = URI.create(await(demo, "node1: +(http\\S+)") + "?query=SELECT+*+FROM+file('answer.csv')");
            try (InputStream answer = query.toURL().openStream()) {
                assertThat(answer).hasContent("42");
            }
            ProcessHandle.of(killed).orElseThrow().destroyForcibly();
            String[] command = await(demo, "bring it back: +\\./millrace (server --config .*)\\R").split(" ", 3);
            again = java(directory.resolve("again"), "io.millrace.server.main.Main", command[0], command[1],
                    command[2]);
            assertThat(await(demo, "node1 runs again, pid (\\d+)")).isEqualTo(Long.toString(again.pid()));

            demo.destroy(); // runs the same hook as Ctrl-C, which a process without a terminal may not get
            assertThat(demo.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(demo.exitValue()).isZero();
            assertThat(again.isAlive()).isFalse();
            assertThat(Files.readString(screen()).split("✗", -1)).as("one failure, the one of the test").hasSize(2);
            assertThat(Files.readString(screen()).strip()).endsWith("node1 runs again, pid " + again.pid());
        } finally {
            demo.destroyForcibly().waitFor();
            if (again != null) {
                again.destroyForcibly().waitFor();
            }
        }
    }
}
