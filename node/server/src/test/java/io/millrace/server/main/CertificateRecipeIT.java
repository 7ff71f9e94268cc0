package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.coordination.tls.TlsFiles;
import io.millrace.coordination.tls.TlsSettings;
import io.millrace.coordination.tls.TlsSettings.Check;
import io.millrace.coordination.tls.TlsSettings.Names;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of docs/operate/security.md, as they stand there. */
final class CertificateRecipeIT {
    @TempDir
    private Path dir;

    @Test
    void theRecipeMakesCertificatesThatANodeCanUse() throws Exception {
        assumeTrue(Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .anyMatch(place -> Files.isExecutable(Path.of(place, "openssl"))), "there is no openssl here");
        String page = Files
                .readString(Path.of(System.getProperty("basedir", "."), "../../docs/operate", "security.md"));
        String recipe = page.substring(page.indexOf("```sh\nopenssl") + "```sh\n".length());
        File log = dir.resolve("log").toFile();
        Process shell = new ProcessBuilder("sh", "-e", "-c", recipe.substring(0, recipe.indexOf("```")))
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log)
                .start();
        assertThat(shell.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(shell.exitValue()).as(Files.readString(log.toPath())).isZero();
        for (String node : List.of("node1", "node2", "node3")) {
            TlsFiles files = TlsFiles.load(new TlsSettings(new Names("", "", ""), dir.resolve(node + ".crt").toString(),
                    dir.resolve(node + ".key").toString(), null, dir.resolve("authority.crt").toString(), Check.STRICT,
                    List.of()), InstantSource.system());
            assertThat(files.certificateEnd().orElseThrow()).isAfter(Instant.now().plus(Duration.ofDays(360)));
        }
    }
}
