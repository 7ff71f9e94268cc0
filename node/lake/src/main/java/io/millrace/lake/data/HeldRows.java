package io.millrace.lake.data;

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
    /** What remains in memory of one block in the file. */
    private static final int PIECE_BYTES = 40;

    private record Piece(Schema schema, int rowCount, long offset, int lengthBytes) {}

    private final Path directory;
    private final long maxBytes;
    private final Map<Integer, List<Block>> divided = new HashMap<>();
    private final List<Block> mixed = new ArrayList<>();
    private final List<int[]> partitionsOfRows = new ArrayList<>();
    private final Map<Integer, List<Piece>> spilled = new HashMap<>();
    private long heldBytes;
    private long pieceCount;
    private @Nullable FileChannel file;
    private @Nullable SortedByPartition last;

    HeldRows(Path directory, long maxBytes) {
        this.directory = directory;
        this.maxBytes = maxBytes;
    }

    void add(Block rows, int partition) {
        if (heldBytes >= maxBytes) {
            spill();
        }
        divided.computeIfAbsent(partition, _ -> new ArrayList<>()).add(rows);
        heldBytes += bytesOf(rows);
    }

    /** For a block with few rows of each partition. Such blocks are joined before they are divided. */
    void addMixed(Block block, int[] partitions) {
        if (heldBytes >= maxBytes || !mixed.isEmpty() && !mixed.getFirst().schema().equals(block.schema())) {
            spill();
        }
        mixed.add(block);
        partitionsOfRows.add(partitions);
        heldBytes += bytesOf(block) + 2L * Integer.BYTES * partitions.length;
    }

    private static long bytesOf(Block block) {
        return block.sizeBytes() + (long) COLUMN_BYTES * block.schema().size();
    }

    /** Whether the list of what the file has is as large as the rows in memory may be. More can still be added. */
    boolean isFull() {
        return pieceCount * PIECE_BYTES >= maxBytes;
    }

    private SortedByPartition takeMixed() {
        SortedByPartition sorted = new SortedByPartition(Columns.concat(mixed),
                partitionsOfRows.stream().flatMapToInt(Arrays::stream).toArray());
        mixed.clear();
        partitionsOfRows.clear();
        return sorted;
    }

    private void spill() {
        divided.forEach((partition, blocks) -> blocks.forEach(rows -> spill(rows, partition)));
        divided.clear();
        if (!mixed.isEmpty()) {
            takeMixed().forEach(this::spill);
        }
        heldBytes = 0;
    }

    private void spill(Block rows, int partition) {
        spilled.computeIfAbsent(partition, _ -> new ArrayList<>()).add(write(rows));
        pieceCount++;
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

    /** Gives out the partition's rows, not always in the order in which they came. Nothing may be added afterwards. */
    void drain(int partition, Consumer<Block> to) {
        if (!mixed.isEmpty()) {
            last = takeMixed();
        }
        spilled.getOrDefault(partition, List.of()).forEach(piece -> to.accept(read(piece)));
        divided.getOrDefault(partition, List.of()).forEach(to);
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
