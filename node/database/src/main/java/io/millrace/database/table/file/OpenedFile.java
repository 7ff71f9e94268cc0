package io.millrace.database.table.file;

import io.millrace.database.file.DataFile;
import io.millrace.formats.columnar.InputSection;
import io.millrace.formats.columnar.PlacedBytes;
import io.millrace.formats.columnar.SpilledBytes;
import io.millrace.formats.columnar.UnpackBudget;
import io.millrace.formats.compression.FileCompression;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The bytes of a file after decompression. Failures are {@code UserException}s. Owned by one thread. */
final class OpenedFile extends InputStream {
    private static final int CHUNK_BYTES = 64 << 10;

    private final DataFile.Content content;
    private final FileCompression compression;
    private final Runnable checkRunning;
    private @Nullable InputStream plain;

    private OpenedFile(DataFile.Content content, FileCompression compression, Runnable checkRunning) {
        this.content = content;
        this.compression = compression;
        this.checkRunning = checkRunning;
    }

    /** Empty if the file is gone. */
    static Optional<OpenedFile> of(DataFile file, FileEncoding encoding, Runnable checkRunning) {
        return file.open().map(content -> {
            try {
                return new OpenedFile(content, encoding.compressionOf(file, content), checkRunning);
            } catch (RuntimeException e) {
                content.close();
                throw e;
            }
        });
    }

    /** Names the file in the errors of its data. */
    static <T> T naming(DataFile file, Supplier<T> reading) {
        try {
            return reading.get();
        } catch (UserException e) {
            throw e.withDetail(" (in file " + file.path() + ")");
        }
    }

    FileCompression compression() {
        return compression;
    }

    /** All bytes, for reading at any place. Those of a compressed file are first written to the spill. */
    InputSection section(SpilledBytes spill, Allowance statement) {
        UnpackBudget budget = new UnpackBudget(statement);
        if (compression == FileCompression.NONE) {
            return InputSection.of(new PlacedBytes() {
                @Override
                public void read(long position, byte[] into) {
                    content.read(position, into, 0, into.length);
                }

                @Override
                public void read(long position, byte[] into, long expectedEnd) {
                    content.read(position, into, 0, into.length, expectedEnd);
                }
            }, content.sizeBytes(), budget);
        }
        long sizeBytes = 0;
        for (byte[] chunk = take(CHUNK_BYTES); chunk.length > 0; chunk = take(CHUNK_BYTES)) {
            spill.append(chunk, 0, chunk.length);
            sizeBytes += chunk.length;
        }
        return InputSection.of(spill, sizeBytes, budget);
    }

    /** The next bytes: so many, or all that are left. */
    byte[] take(int count) {
        try {
            return readNBytes(count);
        } catch (IOException e) {
            throw undecodable(e);
        }
    }

    @Override
    public int read() {
        byte[] one = take(1);
        return one.length == 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] into, int from, int length) {
        checkRunning.run();
        try {
            if (plain == null) {
                plain = content.sizeBytes() == 0 ? content.stream() : compression.reader(content.stream());
            }
            return plain.read(into, from, length);
        } catch (IOException e) {
            throw undecodable(e);
        }
    }

    /** The content itself throws no IOException. */
    UserException undecodable(IOException e) {
        return new UserException(ErrorCode.CANNOT_DECOMPRESS, "Cannot decompress the data as " + compression.text()
                + ": " + Objects.toString(e.getMessage(), "they end early"), e);
    }

    @Override
    public void close() {
        try (content) {
            if (plain != null) {
                plain.close();
            }
        } catch (IOException e) {
            throw undecodable(e);
        }
    }
}
