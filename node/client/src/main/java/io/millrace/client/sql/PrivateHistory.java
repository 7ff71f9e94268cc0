package io.millrace.client.sql;

import io.millrace.sql.parser.SqlWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Set;
import org.jline.reader.impl.history.DefaultHistory;

/** A history that only its owner can read. A statement that may hold a secret can be recalled in the session, but is not saved. */
final class PrivateHistory extends DefaultHistory {
    /** HOME comes first: Java takes user.home from the user database, where the user of a container often is missing. */
    static Path defaultFile(Map<String, String> environment) {
        String home = environment.getOrDefault("HOME", "");
        return Path.of(home.isEmpty() ? System.getProperty("user.home") : home, ".millrace_history");
    }

    /** Creates the file, or makes an existing one private. A device such as /dev/null is left as it is. */
    static void prepare(Path file) throws IOException {
        if (!file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return;
        }
        Set<PosixFilePermission> ownerOnly = PosixFilePermissions.fromString("rw-------");
        Files.newByteChannel(file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
                PosixFilePermissions.asFileAttribute(ownerOnly)).close();
        if (Files.isRegularFile(file)) {
            Files.setPosixFilePermissions(file, ownerOnly);
        }
    }

    @Override
    public boolean isPersistable(Entry entry) {
        return SqlWords.beforeSecret(entry.line()).isEmpty();
    }
}
