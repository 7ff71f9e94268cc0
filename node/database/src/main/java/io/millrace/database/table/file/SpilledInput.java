package io.millrace.database.table.file;

import io.millrace.formats.columnar.SpilledBytes;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TemporaryFiles;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Keeps an upload or an unpacked file in one of the statement's temporary files, created for its first byte. Owned by one thread. */
public final class SpilledInput implements SpilledBytes, AutoCloseable {
    private final QueryContext context;
    private TemporaryFiles.@Nullable TemporaryFile file;

    public SpilledInput(QueryContext context) {
        this.context = context;
    }

    @Override
    public void append(byte[] bytes, int from, int length) {
        if (file == null) {
            file = context.temporaryFiles()
                    .orElseThrow(() -> new UserException(ErrorCode.NOT_IMPLEMENTED,
                            "A compressed Parquet, ORC or Arrow file needs its structure here"))
                    .create();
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
