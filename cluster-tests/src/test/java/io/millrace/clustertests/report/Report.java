package io.millrace.clustertests.report;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The report of one run: a Markdown table in {@code target/reports}. Each row is written at once, so a run that is killed leaves what it
 * has done. A later run of the same name replaces the file. Owned by one thread.
 */
public final class Report {
    private final Path file;

    /** @param name of the command, with what tells its runs apart, such as {@code shards-seed-7} */
    public Report(String name) throws IOException, InterruptedException {
        file = Files.createDirectories(Path.of(System.getProperty("basedir", ""), "target", "reports"))
                .resolve(name + ".md");
        Files.writeString(file, """
                ## %s

                Commit %s, begun at %s, on %d cores.

                | What | Setup | Faults | Rows compared | Result |
                |---|---|---|---|---|
                """.formatted(name, commit(), Instant.now().truncatedTo(ChronoUnit.SECONDS),
                Runtime.getRuntime().availableProcessors()));
    }

    /** @param result in a few words; only its first line is kept */
    public void add(String what, String setup, long faultCount, long rowCount, String result) throws IOException {
        Files.writeString(file, "| " + String.join(" | ", what, setup, Long.toString(faultCount),
                Long.toString(rowCount), result.lines().findFirst().orElse("").replace("|", "\\|")) + " |\n",
                StandardOpenOption.APPEND);
    }

    private static String commit() throws IOException, InterruptedException {
        Process git = new ProcessBuilder("git", "describe", "--always", "--dirty").redirectErrorStream(true).start();
        String text = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        return git.waitFor() == 0 ? text : "unknown";
    }
}
