package io.millrace.coordination.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServerDirectoryTest {
    @TempDir
    private Path path;

    private Path writeSnapshotAndEpoch(long epoch) throws IOException {
        Path data = Files.createDirectories(path.resolve("version-2"));
        Files.writeString(data.resolve("currentEpoch"), Long.toString(epoch));
        return Files.writeString(data.resolve("snapshot.100000007"), "znodes");
    }

    @ParameterizedTest
    @CsvSource({"-1,false", "0,true", "1,true"})
    void discardsASnapshotOnlyIfTheServerWasKilledBeforeItGotItsVote(long epoch, boolean isKept) throws IOException {
        Path snapshot = writeSnapshotAndEpoch(epoch);
        ServerDirectory directory = new ServerDirectory(path);
        directory.discardUnfinishedCatchUp();
        assertThat(Files.exists(snapshot)).isEqualTo(isKept);
        assertThat(directory.isBlank()).isEqualTo(!isKept);
    }

    @Test
    void theIdAndTheNumberOfServersAreFixedOnceThereIsData() throws IOException {
        ServerDirectory directory = new ServerDirectory(path);
        directory.claim(1, 1);
        directory.claim(2, 3);
        writeSnapshotAndEpoch(1);
        directory.claim(2, 3);
        assertThatThrownBy(() -> directory.claim(1, 3)).hasMessageContainingAll("server 2 of 3", "server 1 of 3");
        assertThatThrownBy(() -> directory.claim(2, 5)).hasMessageContaining("server 2 of 5");
    }
}
