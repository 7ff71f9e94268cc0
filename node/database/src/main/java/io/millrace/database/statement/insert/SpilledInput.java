package io.millrace.database.statement.insert;

import io.millrace.formats.columnar.SpillFile;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The temporary file of one INSERT, created for its first byte. The operating system frees it when it is closed, also by the death of
 * the process, so a start has nothing to clear. Owned by the statement's thread.
 */
public final class SpilledInput implements SpillFile, AutoCloseable {
    /** The JDK copies each transfer through native memory of its size, and keeps that for the thread. */
    private static final int TRANSFER_BYTES = 256 << 10;
    private static final int CHECKED_BYTES = 1 << 20;

    private final Path directory;
    private final LongFunction<Optional<String>> refusal;
    private @Nullable FileChannel file;
    private long sizeBytes;
    /** Up to this size the disk was seen to have room. */
    private long allowedBytes;

    /** @param refusal why so many more bytes must not be written to the disk; empty if they may */
    public SpilledInput(Path directory, LongFunction<Optional<String>> refusal) {
        this.directory = directory;
        this.refusal = refusal;
    }

    @Override
    public void append(byte[] bytes, int from, int length) {
        if (sizeBytes + length > allowedBytes) {
            requireRoom((long) length + CHECKED_BYTES);
            allowedBytes = sizeBytes + length + CHECKED_BYTES;
        }
        try {
            FileChannel out = file == null ? create() : file;
            for (int done = 0; done < length;) {
                done += out.write(ByteBuffer.wrap(bytes, from + done, Math.min(length - done, TRANSFER_BYTES)));
            }
            sizeBytes += length;
        } catch (IOException e) {
            requireRoom(length); // somebody else may have filled the disk meanwhile
            throw failure(ErrorCode.CANNOT_WRITE_TO_FILE_DESCRIPTOR, "write", e);
        }
    }

    private void requireRoom(long moreBytes) {
        refusal.apply(moreBytes).ifPresent(why -> {
            throw new UserException(ErrorCode.NOT_ENOUGH_SPACE,
                    "Cannot keep the data of the INSERT in a temporary file, after "
                            + sizeBytes + " bytes. " + why + ". Free some space, or send smaller files");
        });
    }

    private FileChannel create() throws IOException {
        Files.createDirectories(directory);
        file = FileChannel.open(directory.resolve("insert-" + UUID.randomUUID()), StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
        return file;
    }

    @Override
    public void read(long position, byte[] into) {
        try {
            for (int done = 0; done < into.length;) {
                ByteBuffer piece = ByteBuffer.wrap(into, done, Math.min(into.length - done, TRANSFER_BYTES));
                int count = Objects.requireNonNull(file).read(piece, position + done);
                if (count < 0) {
                    throw new EOFException("it ends at byte " + (position + done) + " of " + sizeBytes);
                }
                done += count;
            }
        } catch (IOException e) {
            throw failure(ErrorCode.CANNOT_READ_FROM_FILE_DESCRIPTOR, "read", e);
        }
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            throw failure(ErrorCode.CANNOT_WRITE_TO_FILE_DESCRIPTOR, "close", e);
        }
    }

    private UserException failure(ErrorCode code, String action, IOException cause) {
        return new UserException(code,
                "Cannot " + action + " the temporary file of the INSERT in " + directory + ": " + cause, cause);
    }
}
