package io.millrace.database.resource;

import io.millrace.sql.table.TemporaryFiles;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/**
 * A temporary file. The operating system frees it when it is closed, also by the death of the process, so a start has nothing to clear.
 * Thread-safe.
 */
final class UnnamedFile implements TemporaryFiles.TemporaryFile {
    /** The JDK copies each transfer through native memory of its size, and keeps that for the thread. */
    private static final int TRANSFER_BYTES = 256 << 10;
    private static final int CHECKED_BYTES = 1 << 20;

    private final Path directory;
    private final LongFunction<Optional<String>> refusal;
    private final FileChannel file;
    private final AtomicLong sizeBytes = new AtomicLong();
    /** Up to this size the disk was seen to have room. */
    private volatile long allowedBytes;

    /** @param refusal why so many more bytes must not be written to the disk; empty if they may */
    UnnamedFile(Path directory, LongFunction<Optional<String>> refusal) {
        this.directory = directory;
        this.refusal = refusal;
        try {
            Files.createDirectories(directory);
            file = FileChannel.open(directory.resolve("query-" + UUID.randomUUID()), StandardOpenOption.CREATE_NEW,
                    StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException e) {
            requireRoom(0, CHECKED_BYTES);
            throw failure(ErrorCode.CANNOT_WRITE_TO_FILE_DESCRIPTOR, "write", e);
        }
    }

    @Override
    public long append(byte[] bytes, int from, int length) {
        long position = sizeBytes.getAndAdd(length);
        if (position + length > allowedBytes) {
            requireRoom(position, (long) length + CHECKED_BYTES);
            allowedBytes = position + length + CHECKED_BYTES;
        }
        try {
            for (int done = 0; done < length;) {
                done += file.write(ByteBuffer.wrap(bytes, from + done, Math.min(length - done, TRANSFER_BYTES)),
                        position + done);
            }
            return position;
        } catch (IOException e) {
            requireRoom(position, length); // somebody else may have filled the disk meanwhile
            throw failure(ErrorCode.CANNOT_WRITE_TO_FILE_DESCRIPTOR, "write", e);
        }
    }

    private void requireRoom(long writtenBytes, long moreBytes) {
        refusal.apply(moreBytes).ifPresent(why -> {
            throw new UserException(ErrorCode.NOT_ENOUGH_SPACE, "Cannot keep the data of the query"
                    + " in a temporary file, after " + writtenBytes + " bytes. " + why
                    + ". Free some space, or use less data at once");
        });
    }

    @Override
    public void read(long position, byte[] into) {
        try {
            for (int done = 0; done < into.length;) {
                ByteBuffer piece = ByteBuffer.wrap(into, done, Math.min(into.length - done, TRANSFER_BYTES));
                int count = file.read(piece, position + done);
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
            file.close();
        } catch (IOException e) {
            throw failure(ErrorCode.CANNOT_WRITE_TO_FILE_DESCRIPTOR, "close", e);
        }
    }

    private UserException failure(ErrorCode code, String action, IOException cause) {
        return new UserException(code,
                "Cannot " + action + " the temporary file of the query in " + directory + ": " + cause, cause);
    }
}
