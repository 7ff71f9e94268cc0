package io.millrace.api.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class DrainAccessTest {
    @Test
    @DisabledOnOs(OS.WINDOWS)
    void onlyTheOwnerCanReadItAndALaterStartReplacesIt(@TempDir Path directory) throws IOException {
        DrainAccess access = new DrainAccess("127.0.0.1", 9100, true, "s");
        new DrainAccess("127.0.0.1", 1, false, "old").write(directory);
        access.write(directory);

        Path file = DrainAccess.fileIn(directory);
        assertThat(Files.readString(file)).startsWith(
                "{\"millrace\":\"drain-access/1\",\"host\":\"127.0.0.1\",\"port\":9100,\"secure\":true,\"secret\":\"s\"}\n#");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).isEqualTo("rw-------");
        assertThat(DrainAccess.read(directory)).isEqualTo(access);
    }
}
