package io.millrace.database.file;

import io.millrace.coordination.disk.DurableFiles;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The changes of files that are in progress on this node; see the package. Thread-safe. */
final class FileChanges {
    private static final Logger LOG = LoggerFactory.getLogger(FileChanges.class);
    private static final Pattern NOTE = Pattern.compile("([0-9a-f-]{36})(?:@(\\d{1,18})@(\\d{1,18}))?");
    private static final String STAGED = ".millrace-";
    private static final long CHECK_EVERY_MS = 100;
    private static final int COMPARED_BYTES = 64 << 10;

    private final Path notes;
    private final LongFunction<Optional<String>> refusal;
    /** The targets that a thread changes now, each with the bytes that readers may see of it. */
    private final Map<Path, Long> changing = new HashMap<>();

    /** @param refusal why so many more bytes must not be written to the disk of the notes; empty if they may */
    FileChanges(Path notes, LongFunction<Optional<String>> refusal) {
        this.notes = notes;
        this.refusal = refusal;
    }

    static Path stagedFile(Path target, String id) {
        return target.resolveSibling(STAGED + id + ".tmp");
    }

    static boolean isStaged(Path file) {
        String name = file.getFileName().toString();
        return name.startsWith(STAGED) && name.endsWith(".tmp");
    }

    /** Step 1. */
    Path writeNote(String id, Path target) throws IOException {
        return Files.writeString(DurableFiles.createDirectories(notes).resolve(id), target.toString());
    }

    /** Step 3. Returns the note's new path. */
    Path noteAppend(Path note, long targetBytes, long stagedFrom) throws IOException {
        DurableFiles.force(note);
        return Files.move(note, note.resolveSibling(note.getFileName() + "@" + targetBytes + "@" + stagedFrom));
    }

    /** Free space is reserved only on the node's own disk. */
    LongFunction<Optional<String>> refusalIn(Path directory) throws IOException {
        return Files.getFileStore(directory).equals(Files.getFileStore(notes)) ? refusal : _ -> Optional.empty();
    }

    /** Opens a file, and says how many of its bytes are complete. Under the lock, so that no append begins between the two. */
    synchronized <T> T open(Path file, BiFunction<FileChannel, Long, T> opened) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
        try {
            return opened.apply(channel, Math.min(channel.size(), changing.getOrDefault(file, Long.MAX_VALUE)));
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** Step 2. The thread ahead of this one only copies a file, so the statement's deadline is enough for the wait. */
    synchronized void begin(Path target, Runnable checkRunning) {
        while (changing.putIfAbsent(target, Long.MAX_VALUE) != null) {
            checkRunning.run();
            try {
                wait(CHECK_EVERY_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new UserException(ErrorCode.ABORTED, "Interrupted while waiting to write file " + target, e);
            }
        }
    }

    synchronized void hideBeyond(Path target, long sizeBytes) {
        changing.put(target, sizeBytes);
    }

    synchronized void end(Path target) {
        changing.remove(target);
        notifyAll();
    }

    /** Clears what a crash has left. What cannot be cleared is logged, and is tried again at the next start. */
    void recover() {
        if (!Files.isDirectory(notes)) {
            return;
        }
        try (DirectoryStream<Path> all = Files.newDirectoryStream(notes)) {
            all.forEach(FileChanges::recover);
        } catch (IOException e) {
            LOG.error("Cannot look for unfinished inserts into files in {}", notes, e);
        }
    }

    private static void recover(Path note) {
        Matcher name = NOTE.matcher(note.getFileName().toString());
        if (!name.matches()) {
            return;
        }
        try {
            Path target = Path.of(Files.readString(note));
            Path staged = stagedFile(target, name.group(1));
            if (name.group(2) != null && Files.exists(staged) && Files.exists(target)) {
                undo(target, Long.parseLong(name.group(2)), staged, Long.parseLong(name.group(3)));
            }
            Files.deleteIfExists(staged);
            Files.delete(note);
        } catch (IOException | InvalidPathException e) {
            LOG.error("Cannot clear the unfinished insert into the file that {} names", note, e);
        }
    }

    private static void undo(Path target, long oldBytes, Path staged, long stagedFrom) throws IOException {
        long addedBytes = Files.size(target) - oldBytes;
        if (addedBytes <= 0 || addedBytes >= Files.size(staged) - stagedFrom) {
            return;
        }
        try (RandomAccessFile file = new RandomAccessFile(target.toFile(), "rw");
                InputStream meant = Files.newInputStream(staged)) {
            meant.skipNBytes(stagedFrom);
            file.seek(oldBytes);
            for (long left = addedBytes; left > 0; left -= COMPARED_BYTES) {
                byte[] added = new byte[(int) Math.min(left, COMPARED_BYTES)];
                file.readFully(added);
                if (!Arrays.equals(added, meant.readNBytes(added.length))) {
                    LOG.warn(
                            "File {} was changed after an insert into it had broken off at byte {}. It is left as it is",
                            target, oldBytes);
                    return;
                }
            }
            file.setLength(oldBytes);
            file.getFD().sync();
        }
        LOG.warn("Removed the {} bytes of an unfinished insert from the end of file {}", addedBytes, target);
    }
}
