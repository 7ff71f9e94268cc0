package io.millrace.clustertests.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The built distribution: {@code bin/ lib/ conf/}. Immutable. */
public final class Distribution {
    /** Ends the child when its standard input is closed; a main class of the distribution, known by its name alone. */
    private static final String SUPERVISED = "io.millrace.deploy.local.Supervised";
    private static final String PROPERTY = "millrace.distribution";
    /** In a short test, the optimizing compilers of all the processes cost more than they save. This turns them on in all. */
    private static final boolean IS_OPTIMIZED = Boolean.getBoolean("millrace.tests.optimized");
    /** These save full collections, and page faults where Linux has huge pages. The start script does the same. */
    private static final List<String> QUICK_START = List.of("-XX:MetaspaceSize=128m", "-XX:ReservedCodeCacheSize=240m",
            "-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UseTransparentHugePages", "-Xlog:pagesize=off");

    private final Path home;
    private final Path jar;

    private Distribution(Path home, Path jar) {
        this.home = home;
        this.jar = jar;
    }

    /** The one of this source tree, or the one that system property {@code millrace.distribution} names. */
    public static Distribution find() {
        Path module = Path.of(System.getProperty("basedir", "")).toAbsolutePath();
        return at(Path.of(System.getProperty(PROPERTY, module.resolve("../deploy/target/millrace").toString())));
    }

    public static Distribution at(Path directory) {
        Path home = directory.toAbsolutePath().normalize();
        try (Stream<Path> jars = Files.list(home.resolve("lib"))) {
            return new Distribution(home, jars
                    .filter(jar -> jar.getFileName().toString().matches("millrace-deploy-.*\\.jar"))
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException("no millrace-deploy jar in " + home + "/lib")));
        } catch (IOException missing) {
            throw new UncheckedIOException("no distribution in " + home + "; build it with: mvn -pl deploy -am package",
                    missing);
        }
    }

    /** The main class of a node. Older distributions, which upgrades start from, have it in the module {@code node}. */
    public String nodeMain() {
        boolean isOlder = !Files
                .exists(jar.resolveSibling(jar.getFileName().toString().replace("-deploy-", "-server-")));
        return isOlder ? "io.millrace.node.main.Main" : "io.millrace.server.main.Main";
    }

    /** The start script. */
    public Path script() {
        return home.resolve("bin/millrace");
    }

    /** The command line of a main class as a child of this process. {@code isOptimized} asks for both of the JVM's compilers. */
    public List<String> command(int heapMb, boolean isOptimized, List<String> options, String mainClass,
            List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(java().toString(), "-Xmx" + heapMb + "m", "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError", "-Djava.awt.headless=true", "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(QUICK_START);
        if (!isOptimized && !IS_OPTIMIZED) {
            command.add("-XX:TieredStopAtLevel=1");
        }
        command.addAll(options);
        command.addAll(List.of("-cp", jar.toString(), SUPERVISED, mainClass));
        command.addAll(arguments);
        return command;
    }

    /** The command line that makes an archive of the listed classes, for the processes of {@link #command}. */
    List<String> archiveCommand(Path classList, Path archive) {
        // Without -Xmixed, a dump loads the classes in the interpreter.
        return List.of(java().toString(), "-Xshare:dump", "-Xmixed", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "-XX:SharedClassListFile=" + classList, "-XX:SharedArchiveFile=" + archive, "-cp", jar.toString());
    }

    /** Changes with what the JVM compares before it uses such an archive: its own version, and each jar's size and time. */
    String fingerprint() throws IOException {
        StringBuilder all = new StringBuilder(Runtime.version().toString());
        try (Stream<Path> jars = Files.list(home.resolve("lib"))) {
            for (Path each : jars.sorted().toList()) {
                all.append(each).append(Files.size(each)).append(Files.getLastModifiedTime(each));
            }
        }
        return Integer.toHexString(all.toString().hashCode());
    }

    static Path javaHome() {
        return Path.of(System.getProperty("java.home"));
    }

    private static Path java() {
        return javaHome().resolve("bin/java");
    }
}
