package io.millrace.database.statement.insert;

import io.millrace.database.resource.UnnamedFile;
import io.millrace.formats.columnar.SpilledBytes;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The temporary file of one INSERT, created for its first byte. Owned by the statement's thread. */
public final class SpilledInput implements SpilledBytes, AutoCloseable {
    private final Path directory;
    private final LongFunction<Optional<String>> refusal;
    private @Nullable UnnamedFile file;

    /** @param refusal why so many more bytes must not be written to the disk; empty if they may */
    public SpilledInput(Path directory, LongFunction<Optional<String>> refusal) {
        this.directory = directory;
        this.refusal = refusal;
    }

    @Override
    public void append(byte[] bytes, int from, int length) {
        if (file == null) {
            file = new UnnamedFile(directory, "INSERT", refusal);
        }
        file.append(bytes, from, length);
    }

    @Override
    public void read(long position, byte[] into) {
        Objects.requireNonNull(file).read(position, into);
    }

    @Override
    public void close() {
        if (file != null) {
            file.close();
        }
    }
}
