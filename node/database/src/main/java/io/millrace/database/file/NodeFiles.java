package io.millrace.database.file;

import io.millrace.values.error.ErrorCode;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongFunction;

/** The directories whose files statements read and write. One for each node. Thread-safe. */
public final class NodeFiles {
    /** The directory in the node's data for tables that name no path. */
    public static final String TABLE_FILES = "table_files";

    private final Path tableFiles;
    private final FileChanges changes;
    private final FileDirectory user;

    /**
     * Touches nothing yet.
     *
     * @param tableFiles for tables that name no path; statements cannot name it
     * @param refusal    why so many more bytes must not be written to its disk; empty if they may
     */
    public NodeFiles(Path userFiles, Path tableFiles, LongFunction<Optional<String>> refusal) {
        this.tableFiles = tableFiles;
        this.changes = new FileChanges(tableFiles.resolve("pending"), refusal);
        this.user = new FileDirectory(userFiles, "user_files_path", changes);
    }

    /** Undoes the inserts that a crash has interrupted. Call it before any file is used. */
    public void recover() {
        changes.recover();
    }

    /** The directory of the files that statements and definitions may name. */
    public FileDirectory user() {
        return user;
    }

    public FileDirectory ofTable(UUID table) {
        return new FileDirectory(tableFiles.resolve(table.toString()), "the table's directory", changes);
    }

    public void deleteTable(UUID table) {
        Path directory = tableFiles.resolve(table.toString());
        if (!Files.exists(directory)) {
            return;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                Files.deleteIfExists(file);
            }
            Files.delete(directory);
        } catch (IOException e) {
            throw FileDirectory.failure(ErrorCode.CANNOT_WRITE_TO_FILE_DESCRIPTOR, "delete", directory, e);
        }
    }
}
