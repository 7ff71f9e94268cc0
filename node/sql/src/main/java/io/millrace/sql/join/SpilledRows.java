package io.millrace.sql.join;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.spill.SpillFile;
import io.millrace.sql.spill.SpillFile.Extent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Rows of one side in a temporary file, in their order. Any thread may read them. */
record SpilledRows(JoinSide side, SpillFile file, List<Extent> extents) {
    private static final int SAMPLED_EXTENTS = 64;
    private static final long SAMPLE_BYTES = 1 << 20;

    boolean isEmpty() {
        return extents.isEmpty();
    }

    long rowCount() {
        return extents.stream().mapToLong(Extent::rowCount).sum();
    }

    long sizeBytes() {
        return extents.stream().mapToLong(Extent::memoryBytes).sum();
    }

    long tableBytes() {
        return JoinTable.estimatedBytes(rowCount(), sizeBytes());
    }

    SpilledRows first(int extentCount) {
        return new SpilledRows(side, file, extents.subList(0, Math.min(extentCount, extents.size())));
    }

    /** Consecutive runs whose {@link #tableBytes} are within the limit, or that have one extent. */
    List<SpilledRows> cut(long mostTableBytes) {
        List<SpilledRows> runs = new ArrayList<>();
        int from = 0;
        long bytes = 0;
        for (int at = 0; at < extents.size(); at++) {
            long more = JoinTable.estimatedBytes(extents.get(at).rowCount(), extents.get(at).memoryBytes());
            if (at > from && bytes + more > mostTableBytes) {
                runs.add(new SpilledRows(side, file, extents.subList(from, at)));
                from = at;
                bytes = 0;
            }
            bytes += more;
        }
        if (!isEmpty()) {
            runs.add(new SpilledRows(side, file, extents.subList(from, extents.size())));
        }
        return runs;
    }

    /** The caller may change the list. */
    List<Batch> read() {
        List<Batch> batches = new ArrayList<>();
        extents.forEach(extent -> batches.add(read(extent)));
        return batches;
    }

    Batch read(Extent extent) {
        return new Batch(side.layout(), file.read(extent), extent.rowCount());
    }

    /** Some rows from all over. */
    Batch sample() {
        int count = Math.min(SAMPLED_EXTENTS, extents.size());
        List<Batch> batches = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Extent extent = extents.get((int) ((long) i * extents.size() / count));
            int[] rows = new int[Math.clamp(SAMPLE_BYTES / count * extent.rowCount() / extent.memoryBytes(), 1,
                    Math.min(SAMPLED_EXTENTS, extent.rowCount()))];
            Arrays.setAll(rows, row -> (int) ((long) row * extent.rowCount() / rows.length));
            batches.add(read(extent).gather(rows, rows.length));
        }
        return side.concat(batches);
    }
}
