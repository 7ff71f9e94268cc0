package io.millrace.lake.data;

import io.millrace.lake.schema.MatchedColumns;
import io.millrace.storage.object.ObjectStore;
import io.millrace.values.type.Block;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.PartitionSpec;
import org.jspecify.annotations.Nullable;

/**
 * The data files of one commit: one for each partition, or more where it outgrows a file. Only one is open at a time. The partition of
 * the first row is written as its rows come; the other rows are held until the end. Owned by one thread.
 */
public final class PartitionedFiles implements AutoCloseable {
    /** Of one block; and a commit that has so many takes no further block. */
    public static final int MAX_PARTITIONS = 10_000;
    private static final int EXPECTED_BYTES = 1 << 16;
    /** A file can end after so many rows. */
    private static final int STEP_ROWS = 8192;
    /** A block is divided at once if it has so many rows for each of its partitions. */
    private static final int DIVIDED_ROWS = 256;
    /** The memory that the counts and bounds of one leaf take in a {@link DataFile}. */
    private static final int METRICS_BYTES = 512;
    private static final int LEAST_MEASURED_LEAVES = 4;

    /**
     * @param key      how the keys of the files in the store begin. A number follows
     * @param location the same, as the table's metadata names them
     */
    public record Folder(ObjectStore store, String key, String location) {}

    /** @param heldBytes how much may wait in memory; sorting takes as much again, and so may the metrics of the files */
    public record Sizes(long fileBytes, long heldBytes) {}

    private final MatchedColumns columns;
    private final PartitionSpec spec;
    private final Folder folder;
    private final Sizes sizes;
    private final PartitionNumbers partitions;
    private final HeldRows held;
    private final List<DataFile> finished = new ArrayList<>();
    private @Nullable DataFileWriter open;

    public PartitionedFiles(MatchedColumns columns, PartitionSpec spec, Folder folder, Sizes sizes,
            Path scratchDirectory) {
        this.columns = columns;
        this.spec = spec;
        this.folder = folder;
        this.sizes = sizes;
        this.partitions = new PartitionNumbers(columns, spec);
        this.held = new HeldRows(scratchDirectory, sizes.heldBytes());
    }

    public void write(Block block) {
        int[] ofRows = partitions.assign(columns.columnsOf(block), block.rowCount());
        BitSet present = new BitSet();
        for (int row = 0; row < ofRows.length; row++) {
            if (row == 0 || ofRows[row] != ofRows[row - 1]) {
                present.set(ofRows[row]);
            }
        }
        if (present.cardinality() == 1) {
            writeOrHold(block, ofRows[0]);
        } else if (present.cardinality() > block.rowCount() / DIVIDED_ROWS) {
            held.addMixed(block, ofRows);
        } else if (block.rowCount() > 0) {
            new SortedByPartition(block, ofRows).forEach(this::writeOrHold);
        }
    }

    private void writeOrHold(Block rows, int partition) {
        if (partition == 0) {
            write(rows, partition);
        } else {
            held.add(rows, partition);
        }
    }

    private void write(Block block, int partition) {
        for (int row = 0; row < block.rowCount(); row += STEP_ROWS) {
            if (open == null) {
                open = new DataFileWriter(columns, folder.store().create(folder.key() + nextName(), EXPECTED_BYTES),
                        sizes.fileBytes());
            }
            open.write(block.slice(row, Math.min(block.rowCount(), row + STEP_ROWS)));
            if (open.sizeBytes() >= sizes.fileBytes()) {
                endFile(partition);
            }
        }
    }

    private String nextName() {
        return finished.size() + ".parquet";
    }

    private void endFile(int partition) {
        try (DataFileWriter file = open) {
            open = null;
            if (file != null) {
                finished.add(file.finish(DataFiles.builder(spec)
                        .withPath(folder.location() + nextName())
                        .withPartition(partitions.valuesOf(partition)), measuredLeafCount()));
            }
        }
    }

    /** The metrics of all files stay in memory until the commit. */
    private long measuredLeafCount() {
        return Math.max(LEAST_MEASURED_LEAVES, sizes.heldBytes() / METRICS_BYTES / partitions.count());
    }

    /** Whether the commit should take no further block. */
    public boolean isFull() {
        return partitions.count() >= MAX_PARTITIONS || held.isFull();
    }

    /** All files are durable afterwards. */
    public List<DataFile> finish() {
        for (int i = 0; i < partitions.count(); i++) {
            int partition = i;
            held.drain(partition, block -> write(block, partition));
            endFile(partition);
        }
        folder.store().sync();
        return List.copyOf(finished);
    }

    /** Finished files stay. */
    @Override
    public void close() {
        try (held; DataFileWriter _ = open) {
            open = null;
        }
    }
}
