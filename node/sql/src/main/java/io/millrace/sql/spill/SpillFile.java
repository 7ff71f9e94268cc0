package io.millrace.sql.spill;

import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.QueryUsage;
import io.millrace.sql.table.TemporaryFiles.TemporaryFile;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBytes;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Columns in a temporary file. One file serves all partitions or runs of an operator, which keeps the extents. An extent is in memory twice
 * while it is written or read, so it should not be larger than a few megabytes. Thread-safe.
 */
public final class SpillFile implements AutoCloseable {
    private final TemporaryFile file;
    private final QueryUsage usage;

    /** What one {@link #append} has written. */
    public record Extent(long position, int lengthBytes, int checksum, int rowCount) {
        /** About the size of the columns when they are read. */
        public long memoryBytes() {
            return lengthBytes;
        }
    }

    private SpillFile(TemporaryFile file, QueryUsage usage) {
        this.usage = usage;
        this.file = file;
    }

    /** Only after a {@link Room} has refused memory, or if it {@link Room#canSpill}. */
    public static SpillFile open(QueryContext context) {
        context.usage().addSpilled(1, 0);
        return new SpillFile(context.temporaryFiles().orElseThrow().create(), context.usage());
    }

    /**
     * Writes only the rows of a slice, and of a dictionary only the entries in use if it has more than the column has rows.
     *
     * @param columns of any physical shape; they need not have {@code rowCount} rows
     * @throws UserException NOT_ENOUGH_SPACE (243), TOO_MANY_ROWS_OR_BYTES (396) at a limit, and if the statement has to stop
     */
    public Extent append(List<Column> columns, int rowCount) {
        return Allowance.leaving(_ -> 0, () -> {
            byte[] bytes = ColumnBytes.encode(columns);
            usage.addSpilled(0, bytes.length);
            return new Extent(file.append(bytes, 0, bytes.length), bytes.length, checksum(bytes), rowCount);
        });
    }

    /** The columns in the shapes that they had. Their memory is not counted until the caller reports them. */
    public List<Column> read(Extent extent) {
        return Allowance.leaving(_ -> 0, () -> {
            byte[] bytes = new byte[Allowance.arrayLength(extent.lengthBytes(), 1)];
            file.read(extent.position(), bytes);
            if (checksum(bytes) != extent.checksum()) {
                throw new UserException(ErrorCode.CHECKSUM_DOESNT_MATCH, "A temporary file is damaged in the "
                        + bytes.length + " bytes from position " + extent.position() + ". Check the disk");
            }
            return ColumnBytes.decode(bytes);
        });
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    /** Removes the file. Idempotent. */
    @Override
    public void close() {
        file.close();
    }
}
