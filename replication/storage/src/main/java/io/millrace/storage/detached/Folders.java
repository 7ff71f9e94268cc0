package io.millrace.storage.detached;

import io.millrace.coordination.disk.DurableFiles;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Synced file operations. A failure is a {@link UserException} that names the file. */
final class Folders {
    @FunctionalInterface
    interface Access<T> {
        T run() throws IOException;
    }

    private Folders() {}

    static <T> T access(Path path, Access<T> access) {
        try {
            return access.run();
        } catch (IOException e) {
            throw new UserException(ErrorCode.CANNOT_OPEN_FILE, "Cannot read or write " + path + ": " + reasonOf(e), e);
        }
    }

    private static String reasonOf(IOException failure) {
        return switch (failure) {
            case NoSuchFileException _ -> "no such file";
            case AccessDeniedException _ -> "permission denied";
            default -> String.valueOf(failure.getMessage());
        };
    }

    static String name(Path path) {
        return String.valueOf(path.getFileName());
    }

    /** Sorted by name; empty if there is no such folder. */
    static List<Path> list(Path folder) {
        return access(folder, () -> {
            try (Stream<Path> all = Files.list(folder)) {
                return all.sorted().toList();
            } catch (NoSuchFileException | NotDirectoryException e) {
                return List.of();
            }
        });
    }

    static void create(Path folder) {
        if (!Files.isDirectory(folder)) {
            create(parent(folder));
            access(folder, () -> Files.createDirectories(folder));
            sync(parent(folder));
        }
    }

    static void write(Path file, String text) {
        access(file, () -> Files.writeString(file, text));
        sync(file);
        sync(parent(file));
    }

    static void move(Path from, Path to) {
        create(parent(to));
        access(from, () -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE));
        sync(parent(to));
        sync(parent(from));
    }

    /** Deletes a file or a whole folder, if it exists. Symbolic links are not followed. */
    static void delete(Path path) {
        if (deleteTree(path)) {
            sync(parent(path));
        }
    }

    private static boolean deleteTree(Path path) {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            list(path).forEach(Folders::deleteTree);
        }
        return access(path, () -> Files.deleteIfExists(path));
    }

    /** Returns false if the folder is not empty. */
    static boolean deleteIfEmpty(Path folder) {
        return access(folder, () -> {
            try {
                Files.deleteIfExists(folder);
                return true;
            } catch (DirectoryNotEmptyException e) {
                return false;
            }
        });
    }

    static void sync(Path path) {
        access(path, () -> {
            DurableFiles.force(path);
            return path;
        });
    }

    private static Path parent(Path path) {
        return Objects.requireNonNull(path.toAbsolutePath().getParent());
    }
}
