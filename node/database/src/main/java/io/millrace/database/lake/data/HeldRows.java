package io.millrace.database.lake.data;

import io.millrace.values.column.ColumnBytes;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Schema;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Rows that wait until their partition's file is written. When they fill their memory, they are sorted by partition and moved to one
 * temporary file, which has no name and so goes with the process. Owned by one thread.
 */
final class HeldRows implements AutoCloseable {
    /** What a block costs in memory for each column, however few rows it has. */
    private static final int COLUMN_BYTES = 128;

    private record Piece(Schema schema, int rowCount, long offset, int lengthBytes) {}

    /** The rows of partition p are {@code order[starts[p], starts[p + 1])}. */
    private record Sorted(Block rows, int[] order, int[] starts) {
        Optional<Block> copyOf(int partition) {
            if (partition + 1 >= starts.length || starts[partition] == starts[partition + 1]) {
                return Optional.empty();
            }
            int[] picked = Arrays.copyOfRange(order, starts[partition], starts[partition + 1]);
            return Optional.of(rows.gather(picked, picked.length));
        }
    }

    private final Path directory;
    private final long maxBytes;
    private final List<Block> blocks = new ArrayList<>();
    private final List<int[]> partitionsOfRows = new ArrayList<>();
    private final Map<Integer, List<Piece>> spilled = new HashMap<>();
    private long heldBytes;
    private @Nullable FileChannel file;
    private @Nullable Sorted last;

    HeldRows(Path directory, long maxBytes) {
        this.directory = directory;
        this.maxBytes = maxBytes;
    }

    void add(Block block, int[] partitions) {
        if (!blocks.isEmpty() && (heldBytes >= maxBytes || !blocks.getFirst().schema().equals(block.schema()))) {
            spill();
        }
        blocks.add(block);
        partitionsOfRows.add(partitions);
        heldBytes += block.sizeBytes() + 2L * Integer.BYTES * partitions.length
                + (long) COLUMN_BYTES * block.schema().size();
    }

    private Sorted takeSorted() {
        int[] partitions = partitionsOfRows.stream().flatMapToInt(Arrays::stream).toArray();
        int[] starts = new int[Arrays.stream(partitions).max().orElseThrow() + 2];
        for (int partition : partitions) {
            starts[partition + 1]++;
        }
        Arrays.setAll(starts, i -> starts[i] + (i == 0 ? 0 : starts[i - 1]));
        int[] next = starts.clone();
        int[] order = new int[partitions.length];
        for (int row = 0; row < partitions.length; row++) {
            order[next[partitions[row]]++] = row;
        }
        Sorted sorted = new Sorted(Columns.concat(blocks), order, starts);
        blocks.clear();
        partitionsOfRows.clear();
        heldBytes = 0;
        return sorted;
    }

    private void spill() {
        Sorted sorted = takeSorted();
        for (int i = 0; i < sorted.starts().length; i++) {
            int partition = i;
            sorted.copyOf(partition)
                    .ifPresent(rows -> spilled.computeIfAbsent(partition, _ -> new ArrayList<>()).add(write(rows)));
        }
    }

    private Piece write(Block rows) {
        ByteBuffer bytes = ByteBuffer.wrap(ColumnBytes.encode(rows.columns()));
        try {
            if (file == null) {
                file = FileChannel.open(Files.createDirectories(directory).resolve("lake-" + UUID.randomUUID()),
                        StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
            }
            Piece piece = new Piece(rows.schema(), rows.rowCount(), file.position(), bytes.limit());
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
            return piece;
        } catch (IOException e) {
            throw failure(ErrorCode.CANNOT_WRITE_TO_FILE_DESCRIPTOR, "write", e);
        }
    }

    private Block read(Piece piece) {
        ByteBuffer bytes = ByteBuffer.allocate(piece.lengthBytes());
        try {
            while (bytes.hasRemaining()) {
                if (Objects.requireNonNull(file).read(bytes, piece.offset() + bytes.position()) < 0) {
                    throw new IOException("it ends early");
                }
            }
        } catch (IOException e) {
            throw failure(ErrorCode.CANNOT_READ_FROM_FILE_DESCRIPTOR, "read", e);
        }
        return new Block(piece.schema(), ColumnBytes.decode(bytes.array()), piece.rowCount());
    }

    /** Gives out the partition's rows in their order. Nothing may be added afterwards. */
    void drain(int partition, Consumer<Block> to) {
        if (!blocks.isEmpty()) {
            last = takeSorted();
        }
        spilled.getOrDefault(partition, List.of()).forEach(piece -> to.accept(read(piece)));
        if (last != null) {
            last.copyOf(partition).ifPresent(to);
        }
    }

    private UserException failure(ErrorCode code, String verb, IOException cause) {
        return new UserException(code, "Cannot " + verb + " a temporary file in " + directory + ": " + cause, cause);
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
}
