package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LibraryDirectoryTest {
    private final Properties properties = new Properties();

    @TempDir
    private Path data;

    @Test
    void aTemporaryDirectoryThatAllowsProgramsStays() {
        properties.setProperty("java.io.tmpdir", "/usual");
        LibraryDirectory.choose(data, properties, _ -> true);
        assertThat(properties).hasSize(1).containsEntry("java.io.tmpdir", "/usual");
        assertThat(data).isEmptyDirectory();
    }

    @Test
    void otherwiseTheDataDirectoryIsUsedAndTidied() throws IOException {
        Path own = Files.createDirectories(data.resolve("libraries"));
        Files.createFile(own.resolve("of-a-killed-process.so"));
        properties.setProperty("java.io.tmpdir", "/usual");
        LibraryDirectory.choose(data, properties, own::equals);
        assertThat(properties).containsEntry("java.io.tmpdir", own.toString())
                .containsEntry("ZstdTempFolder", own.toString());
        assertThat(own).isEmptyDirectory();
    }

    @Test
    void aDirectoryThatCannotBeWrittenAllowsNoPrograms() {
        assertThat(LibraryDirectory.allowsPrograms(data.resolve("missing"))).isFalse();
    }
}
