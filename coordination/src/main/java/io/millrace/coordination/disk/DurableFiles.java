package io.millrace.coordination.disk;

import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Syncs files and directories. On Windows, which cannot open a directory and needs no sync of one, it syncs only files. */
public final class DurableFiles {
    private DurableFiles() {}

    /** Makes the bytes of a file durable, or the names in a directory. */
    public static void force(Path path) throws IOException {
        if (isUnix(path) || !Files.isDirectory(path)) {
            // This kind of channel syncs in the calling thread too, but an interrupt does not close it.
            try (AsynchronousFileChannel channel = AsynchronousFileChannel.open(path, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }

    /**
     * Makes the names that lead to a path durable, also those that a killed process has created. It leaves out the directories in which
     * this process cannot have created one: those on another file system, and those that it may not use freely.
     */
    public static void forceParents(Path path) throws IOException {
        if (!isUnix(path)) {
            return;
        }
        Path real = path.toRealPath();
        Object device = deviceOf(real);
        for (Path parent = real.getParent(); parent != null; parent = parent.getParent()) {
            if (Files.isWritable(parent) && Files.isReadable(parent) && deviceOf(parent).equals(device)) {
                force(parent);
            }
        }
    }

    /** Creates a directory and its parents durably, unless it exists. Returns the directory. */
    public static Path createDirectories(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            forceParents(Files.createDirectories(directory));
        }
        return directory;
    }

    private static Object deviceOf(Path path) throws IOException {
        return Files.getAttribute(path, "unix:dev");
    }

    private static boolean isUnix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }
}
