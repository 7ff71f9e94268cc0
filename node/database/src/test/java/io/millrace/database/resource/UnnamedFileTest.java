package io.millrace.database.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class UnnamedFileTest {
    private final byte[] bytes = new byte[700_000];
    @TempDir
    private Path data;

    @Test
    void readsBackWhatWasAppendedUntilItIsClosed() {
        new Random(1).nextBytes(bytes);
        byte[] read = new byte[600_000];
        UnnamedFile file = new UnnamedFile(data.resolve("tmp"), _ -> Optional.empty());
        try (file) {
            file.append(bytes, 0, 10);
            file.append(bytes, 10, bytes.length - 10);
            file.read(7, read);
        }
        assertThat(Arrays.mismatch(read, Arrays.copyOfRange(bytes, 7, 600_007))).isEqualTo(-1);
        assertThat(data.resolve("tmp")).isEmptyDirectory();
        assertThatThrownBy(() -> file.read(0, read)).hasMessageContaining("Cannot read the temporary file");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "there the name goes with the last handle")
    void aKilledNodeWouldLeaveNothing() {
        try (UnnamedFile file = new UnnamedFile(data, _ -> Optional.empty())) {
            file.append(bytes, 0, 10);
            assertThat(data).isEmptyDirectory();
        }
    }

    @Test
    void stopsWhenOnlyTheReserveOfTheDiskIsLeft() {
        Queue<Optional<String>> answers = new ArrayDeque<>(List.of(Optional.empty(), Optional.of("No space left")));
        try (UnnamedFile file = new UnnamedFile(data, _ -> answers.remove())) {
            file.append(bytes, 0, bytes.length);
            file.append(bytes, 0, bytes.length);
            assertThatThrownBy(() -> file.append(bytes, 0, bytes.length))
                    .hasMessageContainingAll("after 1400000 bytes", "No space left")
                    .isInstanceOfSatisfying(UserException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_ENOUGH_SPACE));
        }
    }

    @Test
    void namesADirectoryThatCannotBeUsed() throws IOException {
        Path notOne = Files.createFile(data.resolve("tmp"));
        assertThatThrownBy(() -> new UnnamedFile(notOne, _ -> Optional.empty()).close())
                .hasMessageContainingAll("Cannot write", notOne.toString());
    }
}
