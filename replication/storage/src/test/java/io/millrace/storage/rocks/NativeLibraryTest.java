package io.millrace.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NativeLibraryTest {
    @TempDir
    Path directory;

    @Test
    void isUnpackedUnderTheNameThatTheJvmLooksFor() throws IOException {
        Path target = directory.resolve("a").resolve("b");
        Path file = NativeLibrary.unpack(target);
        assertThat(file).isEqualTo(target.resolve(System.mapLibraryName("rocksdbjni")));
        assertThat(Files.size(file)).isGreaterThan(1 << 20);
        Files.writeString(file, "damaged");
        assertThat(Files.size(NativeLibrary.unpack(target))).isGreaterThan(1 << 20);
        try (Stream<Path> all = Files.list(target)) {
            assertThat(all.toList()).isEqualTo(List.of(file));
        }
    }
}
