package io.millrace.server.zkrecovery;

import io.millrace.coordination.disk.DurableFiles;
import io.millrace.storage.zkrecovery.SavedTree;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;

/** The files in which a node keeps the trees that it has replaced. They have the passwords of tables, so only their owner may read them. */
record SavedTrees(Path dataDirectory) {
    Path file(UUID name) {
        return dataDirectory.resolve("zookeeper-saved").resolve(name + ".txt");
    }

    /** Durable when it returns. */
    void save(UUID name, SavedTree tree) {
        Path folder = dataDirectory.resolve("zookeeper-saved");
        try {
            Files.createDirectories(folder);
            Path written = Files.createTempFile(folder, "unfinished-", "");
            try {
                DurableFiles.force(Files.writeString(written, tree.encode()));
                Files.move(written, file(name), StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(written);
            }
            DurableFiles.force(folder);
            DurableFiles.force(dataDirectory);
        } catch (IOException e) {
            throw new UserException(ErrorCode.CANNOT_OPEN_FILE,
                    "What ZooKeeper has cannot be saved to " + file(name) + ", so it is not replaced: " + e, e);
        }
    }

    /** Empty if there is no such file. */
    String text(UUID name) {
        try {
            return Files.exists(file(name)) ? Files.readString(file(name)) : "";
        } catch (IOException e) {
            throw new UserException(ErrorCode.CANNOT_OPEN_FILE, "Cannot read " + file(name) + ": " + e, e);
        }
    }
}
