package io.millrace.jmh.cluster;

import io.millrace.deploy.cli.CommandException;
import io.millrace.jmh.measure.MeasuredProcess;
import io.millrace.jmh.measure.Teardown;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The libraries of a Java program that a benchmark compares Millrace with. */
final class PeerLibraries {
    private PeerLibraries() {}

    /** Has Maven fetch what a POM names, and returns the class path. */
    static String fetch(String pom, Path scratch, Teardown teardown) throws IOException, InterruptedException {
        Path file = scratch.resolve("classpath");
        MeasuredProcess maven = teardown.add(MeasuredProcess.startSilent("Maven", List.of("mvn", "-B", "-q", "-f",
                pom, "dependency:build-classpath", "-Dmdep.outputFile=" + file), Map.of(),
                scratch.resolve("maven.log")));
        if (maven.awaitExit() != 0) {
            throw new CommandException("Maven could not fetch what " + pom + " names:\n" + maven.explain());
        }
        return Files.readString(file).strip();
    }
}
