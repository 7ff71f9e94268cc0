package io.millrace.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs {@code deploy/packages/test} with the package that the build has just made. {@code cluster-tests/run packages} runs that script with
 * a package that is made as for a release.
 */
@Tag("slow")
final class DebianPackageIT {
    /** By which the command says that it cannot be tried here; automake's convention. */
    private static final int SKIPPED = 77;
    private static final long TIMEOUT_MINUTES = 5;

    @Test
    void installsRunsUpgradesAndGoesAway() throws IOException, InterruptedException {
        Path output = Path.of("target", "debian-package.log");
        Process test = new ProcessBuilder("./test", System.getProperty("package.deb")).redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(test.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)).as("ends in time, %s", output).isTrue();
        } finally {
            test.destroy();
        }
        String said = Files.readString(output);
        assumeFalse(test.exitValue() == SKIPPED, said);
        assertThat(test.exitValue()).as(said).isZero();
    }
}
