package io.millrace.server.initial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.configfile.ConfigException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InitialFilesTest {
    @TempDir
    Path directory;

    @Test
    void filesComeInOrderOfNameAndTheirStatementsInOrder() throws IOException {
        Files.writeString(directory.resolve("2.sql"), "SELECT 3 -- ;\n;");
        Files.writeString(directory.resolve("1.sql"), "SELECT 1;\nSELECT ';';");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(directory.resolve("3.sql.gz")))) {
            out.write("SELECT 4".getBytes(StandardCharsets.UTF_8));
        }
        Files.writeString(directory.resolve("..data"), "by Kubernetes");
        assertThat(InitialFiles.read(directory)).containsExactly(new InitialStatement("1.sql", 1, "SELECT 1"),
                new InitialStatement("1.sql", 2, "SELECT ';'"), new InitialStatement("2.sql", 1, "SELECT 3 -- ;"),
                new InitialStatement("3.sql.gz", 1, "SELECT 4"));
    }

    @Test
    void aContainersDatabaseIsMadeBeforeAllFiles() throws IOException {
        Files.writeString(directory.resolve("1.sql"), "SELECT 1");
        assertThat(InitialFiles.of(directory, Map.of("MILLRACE_CONTAINER", "1", "CLICKHOUSE_DB", "a`b")))
                .containsExactly(
                        new InitialStatement("CLICKHOUSE_DB", 1, "CREATE DATABASE IF NOT EXISTS `a\\`b`"),
                        new InitialStatement("1.sql", 1, "SELECT 1"));
        assertThat(InitialFiles.of(null, Map.of("CLICKHOUSE_DB", "a"))).as("outside, the variable is a client's")
                .isEmpty();
    }

    @Test
    void whatCannotBeRunIsRefusedByName() throws IOException {
        Files.writeString(directory.resolve("1.sh"), "clickhouse-client");
        assertThatThrownBy(() -> InitialFiles.read(directory)).isInstanceOf(ConfigException.class)
                .hasMessageContaining("1.sh cannot be run");
        assertThatThrownBy(() -> InitialFiles.read(directory.resolve("missing"))).isInstanceOf(ConfigException.class)
                .hasMessageContaining("missing");
    }
}
