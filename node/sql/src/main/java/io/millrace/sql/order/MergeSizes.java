package io.millrace.sql.order;

/**
 * How a merge cuts its work. No result depends on it. The weights are those of {@link RowWeight}.
 *
 * @param stretchWeight of what one task sorts. It may get one block of each run more
 * @param heldBlockWeight of a block in memory
 * @param spilledBlockWeight of a block in a file
 * @param maxSpilledRuns that are merged at once
 */
public record MergeSizes(long stretchWeight, long heldBlockWeight, long spilledBlockWeight, int maxSpilledRuns) {
    /** @param roomBytes what the sort may expect to hold */
    public static MergeSizes of(long roomBytes, int columnCount) {
        // Each column of a block has a cost of its own, so wide rows need larger blocks.
        long spilledBlockWeight = Math.clamp(roomBytes / 1024 * (1 + columnCount / 32), 32L << 10,
                columnCount < 32 ? 128L << 10 : 512L << 10);
        return new MergeSizes(Math.clamp(roomBytes / 16, 256L << 10, 2L << 20),
                Math.clamp(1024L * columnCount, 16L << 10, 128L << 10), spilledBlockWeight,
                Math.clamp(roomBytes / 8 / spilledBlockWeight, 8, 256));
    }
}
