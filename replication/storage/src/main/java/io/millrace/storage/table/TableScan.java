package io.millrace.storage.table;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.storage.part.ContentCheck;
import io.millrace.storage.part.PartReader;
import io.millrace.values.type.Block;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Blocks of one granule each, part after part. Owned by one thread; valid while its snapshot is open. */
public final class TableScan {
    /** Granules of one part, in order. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Task(VisiblePart part, int[] granules) {
        /** Where granules are numbered through all tasks: the number of each task's first one, then the count. */
        static int[] starts(List<Task> tasks) {
            int[] starts = new int[tasks.size() + 1];
            for (int task = 0; task < tasks.size(); task++) {
                starts[task + 1] = starts[task] + tasks.get(task).granules().length;
            }
            return starts;
        }
    }

    private final ReadRequest request;
    private final List<Task> tasks;
    private final ColdGranules cold;
    private int readCount;
    private int task;
    private int at;
    private @Nullable PartReader reader;
    private @Nullable VisiblePart part;
    private int granule;

    TableScan(ReadRequest request, List<Task> tasks, ColdGranules cold) {
        this.cold = cold;
        this.request = request;
        this.tasks = tasks;
    }

    /**
     * One granule, whatever the request's pruner says. The caller holds a snapshot with the part. A cold one is read without the cache,
     * unless the caller has announced it to {@link ColdGranules}.
     */
    public static Block readGranule(ReadRequest request, VisiblePart part, int granule) {
        return request.read(part.stored().newReader(), granule);
    }

    /** The same for some rows of the granule, given in ascending order. */
    public static Block readRows(ReadRequest request, VisiblePart part, int granule, int[] rows) {
        return request.readRows(part.stored().newReader(), granule, rows);
    }

    /**
     * As {@link #readGranule}, for a merge or a mutation, whose reads are not cached, and are checked because their values are stored again.
     *
     * @param check the same for all granules of the part
     */
    public static Block readGranuleOnce(ReadRequest request, VisiblePart part, int granule, ContentCheck check) {
        return request.read(part.stored().newOnePassReader().checkedBy(check), granule);
    }

    /** Granules that are not pruned, read or not. */
    public int granuleCount() {
        return tasks.stream().mapToInt(t -> t.granules().length).sum();
    }

    /** Parts that are not pruned, read or not. */
    public int partCount() {
        return tasks.size();
    }

    /**
     * The next block, or null at the end.
     *
     * @throws CorruptionException when a part's bytes are damaged
     */
    public @Nullable Block next() {
        while (task < tasks.size()) {
            Task current = tasks.get(task);
            if (at < current.granules().length) {
                PartReader open = reader;
                if (open == null) {
                    open = current.part().stored().newReader();
                    reader = open;
                    part = current.part();
                }
                granule = current.granules()[at++];
                cold.before(readCount++, request.columns());
                return request.read(open, granule);
            }
            task++;
            at = 0;
            reader = null;
        }
        return null;
    }

    /** All granules of this scan, to be read in any order. */
    public GranuleList granules() {
        return new GranuleList(request, tasks, cold);
    }

    /** The part that the last block came from. */
    public VisiblePart part() {
        VisiblePart current = part;
        if (current == null) {
            throw new IllegalStateException("no block was read yet");
        }
        return current;
    }

    /** The last block's place in its part; its first row is {@code granule * 8192}. */
    public int granule() {
        return granule;
    }
}
