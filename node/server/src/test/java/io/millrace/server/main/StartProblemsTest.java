package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.configfile.ConfigException;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.PathProblem;
import io.millrace.server.identity.Installation;
import io.millrace.server.logging.Logging;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A node that cannot keep its data or its log says so and does not run. */
final class StartProblemsTest {
    @TempDir
    private Path dir;

    @AfterEach
    void logAsUsual() {
        Logging.warningsOnly();
    }

    @Test
    void aFileAsDataDirectoryIsTold() throws IOException {
        Path file = Files.writeString(dir.resolve("data"), "");
        assertThatThrownBy(() -> Installation.id(file)).isInstanceOf(ConfigException.class)
                .hasMessageContaining(file + " cannot be used: " + file + " is a file, not a directory");
    }

    @Test
    void aLogMakesItsDirectory() {
        Path log = dir.resolve("new").resolve("millrace.log");
        Logging.configure(new NodeConfig.Logger("INFO", log));
        assertThat(log).exists();
    }

    @Test
    void aLogThatCannotBeWrittenIsTold() throws IOException {
        Path file = Files.writeString(dir.resolve("taken"), "");
        assertThatThrownBy(() -> Logging.configure(new NodeConfig.Logger("INFO", file.resolve("millrace.log"))))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("cannot be written: " + file + " is a file");
        assertThatThrownBy(() -> Logging.configure(new NodeConfig.Logger("INFO", dir)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("cannot be written: ");
    }

    @Test
    void withoutASecondLogOfErrorsItRuns() throws IOException {
        Path file = Files.writeString(dir.resolve("taken"), "");
        Path log = dir.resolve("millrace.log");
        Logging.configure(new NodeConfig.Logger("INFO", log, file.resolve("errors.log"), false, Map.of(),
                NodeConfig.Rotation.DEFAULT));
        LoggerFactory.getLogger(StartProblemsTest.class).warn("a warning");
        assertThat(log).content().contains("a warning");
    }

    @Test
    void problemsAreToldInWords() {
        assertThat(PathProblem.of(new AccessDeniedException("/srv"))).endsWith("has no permission to access /srv");
        assertThat(PathProblem.of(new FileSystemException("/srv", null, "Read-only file system")))
                .isEqualTo("/srv: Read-only file system");
    }
}
