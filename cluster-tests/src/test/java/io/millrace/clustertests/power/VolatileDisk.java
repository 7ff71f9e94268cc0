package io.millrace.clustertests.power;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.clustertests.process.Cluster;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Map;
import java.util.random.RandomGenerator;

/** A directory that can lose what its process has not synced. Its own files are beside that directory. Owned by one thread. */
final class VolatileDisk {
    private final Path library;
    private final Path root;
    private final Path records;
    private final Path countdown;

    VolatileDisk(Path library, Path root) throws IOException {
        this.library = library;
        this.root = root.toRealPath();
        records = this.root.resolveSibling("synced");
        countdown = this.root.resolveSibling("countdown");
    }

    /** Compiles the library and returns its path. Any warning is an error. Skips the test on a machine that cannot compile it. */
    static Path compileLibrary() throws IOException, InterruptedException {
        assumeTrue(System.getProperty("os.name").equals("Linux")
                && Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                        .anyMatch(directory -> Files.isExecutable(Path.of(directory, "gcc"))),
                "needs Linux and gcc");
        Path module = Path.of(System.getProperty("basedir", "")).toAbsolutePath();
        Path library = Files.createDirectories(module.resolve("target")).resolve("record_syncs.so");
        Process gcc = new ProcessBuilder("gcc", "-std=c17", "-O2", "-shared", "-fPIC", "-pthread", "-Wall", "-Wextra",
                "-Wpedantic", "-Wconversion", "-Wshadow", "-Wformat=2", "-Werror", "-o", library.toString(),
                module.resolve("src/test/c/record_syncs.c").toString()).redirectErrorStream(true).start();
        String output = new String(gcc.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, gcc.waitFor(), output);
        return library;
    }

    /** The environment of a process on this disk. Syncs of the paths that match the shell pattern {@code ignored} have no effect. */
    Map<String, String> environment(String ignored) {
        return Map.of("LD_PRELOAD", library.toString(), "POWER_ROOT", root.toString(), "POWER_RECORDS",
                records.toString(), "POWER_COUNTDOWN", countdown.toString(), "POWER_IGNORED", ignored);
    }

    /** Lets that many more syncs succeed. The process is killed in the next one, which has no effect. */
    void killAfter(int syncCount) throws IOException {
        Path unfinished = Files.write(root.resolveSibling("countdown.new"), new byte[syncCount]);
        Files.move(unfinished, countdown, StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * Drops unsynced changes after the process has ended. The directory {@code killed} keeps the files as the process has left them.
     *
     * @param keptShare from 0, which drops all unsynced changes, to 1; see {@link SurvivingTree#write}
     */
    void losePower(RandomGenerator random, double keptShare) throws IOException {
        Path killed = root.resolveSibling("killed");
        Cluster.deleteTree(killed);
        Files.move(root, killed);
        SurvivingTree.write(killed, records, root, random, keptShare);
        Cluster.deleteTree(records);
        Files.deleteIfExists(countdown);
    }
}
