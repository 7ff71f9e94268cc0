package io.millrace.storage.cold;

import io.millrace.storage.sst.SstIndex;
import io.millrace.storage.sst.SstPairs;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the chunks of one scan before it reads them. The scan has numbered granules, and announces each read beforehand. No call waits
 * for the store, or fails because of it. For any thread; close it.
 */
public final class ReadAhead implements AutoCloseable {
    /** In place of a stream's number: the chunk with all its streams. */
    public static final int WHOLE = -1;
    /** What is on its way or unread, of all columns together. With 30 ms for a request, it feeds up to a gigabyte a second. */
    private static final long MOST_WINDOW_BYTES = 32 << 20;

    /** Where the scan's chunks are. */
    @FunctionalInterface
    public interface Plan {
        /** Null if the part is not cold, or lacks the column. */
        @Nullable
        Chunk at(int granule, int column);
    }

    /** @param number as in the chunk's key */
    public record Chunk(ColdFile file, int columnId, int number) {
        int firstBlock(SstIndex index, int stream) {
            return index.blockOf(SstPairs.rank(columnId, number, Math.max(0, stream)));
        }

        /** The last streams of a chunk may be in one more block, which the index does not show. It comes with the next granule. */
        int endBlockExclusive(SstIndex index, int stream) {
            int end = firstBlock(index, stream) + 1;
            return stream == WHOLE ? Math.max(end, index.blockOf(SstPairs.rank(columnId, number + 1, 0))) : end;
        }
    }

    private record Lane(int column, int stream) {}

    private final int granuleCount;
    private final Plan plan;
    private final int placeCount;
    private final Map<Lane, ReadPattern> lanes = new ConcurrentHashMap<>();
    private final Set<Downloads> used = ConcurrentHashMap.newKeySet();

    /** @param placeCount how many places of the plan the scan reads alternately, as in a merge */
    public ReadAhead(int granuleCount, Plan plan, int placeCount) {
        this.granuleCount = granuleCount;
        this.plan = plan;
        this.placeCount = placeCount;
    }

    /** One stream of a chunk is about to be read, or the {@link #WHOLE}. */
    public void before(int granule, int column, int stream) {
        before(granule, new int[] {column}, stream);
    }

    /** These chunks are about to be read one after another, so they are fetched side by side. */
    public void before(int granule, int[] columns) {
        before(granule, columns, WHOLE);
    }

    private void before(int granule, int[] columns, int stream) {
        Blocks now = new Blocks();
        Blocks later = new Blocks();
        for (int column : columns) {
            Lane lane = new Lane(column, stream);
            ReadPattern pattern = lanes.computeIfAbsent(lane, _ -> new ReadPattern(granuleCount));
            // Most chunks are announced twice: with the other columns of their granule, and when they are read.
            Chunk chunk = pattern.read(granule) ? plan.at(granule, column) : null;
            if (chunk == null) {
                continue;
            }
            SstIndex index = chunk.file().index();
            boolean isMissing = chunk.file().blocks().isMissing(chunk.file(), index, chunk.firstBlock(index, stream));
            now.add(chunk, stream);
            long windowBytes = Math.min(MOST_WINDOW_BYTES, chunk.file().blocks().downloads().budgetBytes() / 2)
                    / Math.max(lanes.size(), columns.length) / placeCount;
            for (int step = -1; step <= 1; step += 2) {
                int wanted = pattern.wanted(granule, step, isMissing);
                if (wanted > 0) {
                    pattern.ordered(granule, step, collect(lane, granule, step, wanted, windowBytes, later));
                }
            }
        }
        now.expect(true);
        later.expect(false);
    }

    /** Returns how many granules next to this one it has added. */
    private int collect(Lane lane, int granule, int step, int mostGranules, long mostBytes, Blocks into) {
        int count = 0;
        for (long bytes = 0; count < mostGranules && bytes < mostBytes; count++) {
            Chunk chunk = plan.at(granule + step * (count + 1), lane.column());
            bytes += chunk == null ? 0 : into.add(chunk, lane.stream());
        }
        return count;
    }

    /** Blocks of some files, in the order in which the files came. Owned by one thread. */
    private final class Blocks {
        private record OfFile(SstIndex index, SortedSet<Integer> numbers) {}

        private final Map<ColdFile, OfFile> byFile = new LinkedHashMap<>();

        /** Returns the size of the blocks that are new. */
        long add(Chunk chunk, int stream) {
            OfFile of = byFile.computeIfAbsent(chunk.file(), file -> new OfFile(file.index(), new TreeSet<>()));
            int end = Math.min(of.index().blockCount(), chunk.endBlockExclusive(of.index(), stream));
            long bytes = 0;
            for (int block = chunk.firstBlock(of.index(), stream); block < end; block++) {
                bytes += of.numbers().add(block) ? of.index().sizeBytes(block) : 0;
            }
            return bytes;
        }

        void expect(boolean isUrgent) {
            for (Map.Entry<ColdFile, OfFile> each : byFile.entrySet()) {
                ColdFile file = each.getKey();
                used.add(file.blocks().downloads());
                if (!file.blocks()
                        .expect(file, each.getValue().index(), each.getValue().numbers(), isUrgent, ReadAhead.this)) {
                    return;
                }
            }
        }
    }

    /** Cancels the requests that no reader waits for. */
    @Override
    public void close() {
        used.forEach(downloads -> downloads.cancel(this));
    }
}
