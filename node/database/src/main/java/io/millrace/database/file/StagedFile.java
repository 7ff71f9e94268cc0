package io.millrace.database.file;

import io.millrace.coordination.disk.DurableFiles;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** New bytes for a file, which gets all of them or none; see the package. Failures are {@code UserException}s. Owned by one thread. */
public final class StagedFile implements AutoCloseable {
    private static final int COPIED_BYTES = 256 << 10;
    private static final int CHECKED_BYTES = 1 << 20;

    /** What becomes of the new bytes if the target has bytes already. */
    public enum IfFilled {
        REPLACE,
        /** Without the header. */
        APPEND,
        /** The same, and the target's last line gets a line feed if it has none. */
        APPEND_LINES,
        /** They go into the next of the {@link NumberedFiles}. */
        PUT_BESIDE, REFUSE
    }

    private final Path target;
    private final FileChanges changes;
    private final String id = UUID.randomUUID().toString();
    private final Path staged;
    private @Nullable Path note;
    /** Unlike a channel, an interrupt does not close it. */
    private @Nullable RandomAccessFile file;
    private LongFunction<Optional<String>> refusal = _ -> Optional.empty();
    private long sizeBytes;
    private long allowedBytes;
    private long headerBytes;

    /** Touches nothing yet. */
    StagedFile(Path target, FileChanges changes) {
        this.target = target;
        this.changes = changes;
        this.staged = FileChanges.stagedFile(target, id);
    }

    /** Closing it leaves this open. */
    public OutputStream stream() {
        return new OutputStream() {
            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int length) {
                add(bytes, from, length);
            }
        };
    }

    /** Marks the bytes written so far as the header, which belongs only at the beginning of a file. */
    public void endHeader() {
        headerBytes = sizeBytes;
    }

    private void add(byte[] bytes, int from, int length) {
        try {
            RandomAccessFile out = opened();
            if (sizeBytes + length > allowedBytes) {
                requireRoom((long) length + CHECKED_BYTES);
                allowedBytes = sizeBytes + length + CHECKED_BYTES;
            }
            out.write(bytes, from, length);
            sizeBytes += length;
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    private RandomAccessFile opened() throws IOException {
        if (file == null) { // step 1
            Path directory = DurableFiles.createDirectories(Objects.requireNonNull(target.getParent()));
            note = changes.writeNote(id, target);
            refusal = changes.refusalIn(directory);
            Files.createFile(staged);
            file = new RandomAccessFile(staged.toFile(), "rw");
            PosixFileAttributeView old = Files.getFileAttributeView(target, PosixFileAttributeView.class);
            if (old != null && Files.exists(target)) {
                Files.setPosixFilePermissions(staged, old.readAttributes().permissions());
            }
        }
        return file;
    }

    private void requireRoom(long moreBytes) {
        refusal.apply(moreBytes).ifPresent(why -> {
            throw new UserException(ErrorCode.NOT_ENOUGH_SPACE, "Cannot write file " + target + ". " + why);
        });
    }

    /** Returns when the target has the bytes on disk, or with false if it {@linkplain IfFilled#REFUSE refuses} them. */
    public boolean commit(IfFilled ifFilled, Runnable checkRunning) {
        try {
            opened().getFD().sync();
            changes.begin(target, checkRunning); // step 2
            try {
                checkRunning.run();
                return change(ifFilled); // step 3
            } finally {
                changes.end(target);
            }
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    private boolean change(IfFilled ifFilled) throws IOException {
        boolean exists = Files.exists(target);
        if (exists && !Files.isWritable(target)) { // a rename would ignore the target's permissions
            throw new AccessDeniedException(target.toString());
        }
        IfFilled action = exists && Files.size(target) > 0 ? ifFilled : IfFilled.REPLACE;
        switch (action) {
            case REPLACE -> renameTo(target);
            case PUT_BESIDE -> renameTo(NumberedFiles.next(target));
            case APPEND, APPEND_LINES -> append(action == IfFilled.APPEND_LINES);
            case REFUSE -> {
                return false;
            }
        }
        return true;
    }

    private void renameTo(Path path) throws IOException {
        opened().close();
        Files.move(staged, path, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.force(Objects.requireNonNull(path.getParent()));
    }

    private void append(boolean hasLines) throws IOException {
        requireRoom(sizeBytes);
        try (RandomAccessFile out = new RandomAccessFile(target.toFile(), "rw")) {
            out.seek(out.length() - 1);
            if (out.read() != '\n' && hasLines) {
                out.write('\n');
            }
            long oldBytes = out.length();
            changes.hideBeyond(target, oldBytes);
            note = changes.noteAppend(Objects.requireNonNull(note), oldBytes, headerBytes);
            DurableFiles.force(Objects.requireNonNull(note.getParent()));
            DurableFiles.force(Objects.requireNonNull(staged.getParent()));
            RandomAccessFile in = opened();
            byte[] bytes = new byte[COPIED_BYTES];
            try {
                in.seek(headerBytes);
                for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
                    out.write(bytes, 0, count);
                }
                out.getFD().sync();
            } catch (IOException e) {
                out.setLength(oldBytes);
                throw e;
            }
        }
    }

    private UserException unwritable(IOException e) {
        return FileDirectory.failure(ErrorCode.CANNOT_WRITE_TO_FILE_DESCRIPTOR, "write", target, e);
    }

    /** Step 4. Without a commit, the target stays as it was. */
    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
            if (note != null) {
                Files.deleteIfExists(staged);
                Files.deleteIfExists(note);
            }
        } catch (IOException e) {
            throw FileDirectory.failure(ErrorCode.CANNOT_WRITE_TO_FILE_DESCRIPTOR, "delete", staged, e);
        }
    }
}
