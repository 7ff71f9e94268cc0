package io.millrace.clustertests.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** Runs programs of the machine. */
public final class Commands {

    private Commands() {}

    /** @return what it printed, on both channels */
    public static String run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int status = process.waitFor();
        if (status != 0) {
            throw new IOException(String.join(" ", command) + " ended with status " + status + ":\n" + output);
        }
        return output;
    }

    public static String run(String... command) throws IOException, InterruptedException {
        return run(List.of(command));
    }

    public static boolean exists(String program) {
        return List.of("/usr/bin", "/usr/sbin", "/bin", "/sbin")
                .stream()
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }

    /** A script in the package of a class. */
    public static String script(Class<?> beside, String name) {
        return Path.of(Objects.requireNonNull(beside.getResource(name), name).getPath()).toString();
    }
}
