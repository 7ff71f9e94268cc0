package io.millrace.deploy.local;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A directory that is deleted when the demo or a test of a folder ends. A killed one cannot delete its own, but its file lock dies with it, so the next can
 * see that the directory is abandoned and deletes it.
 */
public final class TemporaryDirectory {
    private static final String PREFIX = "millrace-demo-";
    private static final String LOCK = "demo.lock";

    private final Path path;
    private final FileChannel lock;

    private TemporaryDirectory(Path path, FileChannel lock) {
        this.path = path;
        this.lock = lock;
    }

    /** A new directory below {@code parent}, where those of killed demos are deleted. */
    public static TemporaryDirectory create(Path parent) throws IOException {
        try (DirectoryStream<Path> others = Files.newDirectoryStream(parent, PREFIX + "*")) {
            for (Path other : others) {
                deleteIfAbandoned(other);
            }
        }
        Path path = Files.createTempDirectory(parent, PREFIX);
        FileChannel lock = FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE_NEW,
                StandardOpenOption.WRITE);
        lock.lock();
        return new TemporaryDirectory(path, lock);
    }

    private static void deleteIfAbandoned(Path other) {
        Path file = other.resolve(LOCK);
        // a directory without a writable lock file is somebody else's, or is being created at this moment
        if (!Files.isWritable(file)) {
            return;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
                FileLock held = channel.tryLock()) {
            if (held != null) {
                delete(other);
            }
        } catch (OverlappingFileLockException ours) {
            // held by this very process: in use
        } catch (IOException inUse) {
            System.err.println("left as it is: " + other + " of an earlier demo: " + inUse);
        }
    }

    public Path path() {
        return path;
    }

    public void delete() {
        try {
            lock.close();
            delete(path);
        } catch (IOException undeleted) {
            System.err.println("could not delete " + path + ": " + undeleted);
        }
    }

    private static void delete(Path directory) throws IOException {
        try {
            FileTree.delete(directory);
        } catch (NoSuchFileException gone) {
            // somebody else removed it, which is just as well
        } catch (UncheckedIOException unwalkable) {
            throw unwalkable.getCause();
        }
    }
}
