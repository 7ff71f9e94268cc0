package io.millrace.sql.order;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.spill.Room;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.Workers;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The final step of a sort: takes sorted runs, and then gives their rows in order. It spills when its room is full. Owned by the thread
 * that runs the query.
 */
public final class SortedRuns implements AutoCloseable {
    private final Layout layout;
    private final BatchOrder order;
    private final long limit;
    private final QueryContext context;
    private final Room room;
    private final MergeSizes sizes;
    private final HeldRuns held;
    private @Nullable SpilledRuns spilled;
    private @Nullable Cutoff cutoff;
    private Workers.@Nullable Results<Batch> merged;
    private boolean isClosed;

    /** @param limit at least 1 */
    public SortedRuns(Layout layout, BatchOrder order, long limit, QueryContext context) {
        this(layout, order, limit, context, roomBytes -> MergeSizes.of(roomBytes, layout.size()));
    }

    SortedRuns(Layout layout, BatchOrder order, long limit, QueryContext context, LongFunction<MergeSizes> sizes) {
        this.layout = layout;
        this.order = order;
        this.limit = limit;
        this.context = context;
        this.room = Room.open(Room.Use.SORT, context);
        this.sizes = sizes.apply(room.limitBytes());
        this.held = new HeldRuns(order, this.sizes);
    }

    /** For the partial steps of runs that are not added yet; null until enough rows have come. */
    public @Nullable Cutoff cutoff() {
        return cutoff;
    }

    /** Of the rows that are kept, in memory or not. */
    public long rowCount() {
        return held.rowCount() + (spilled == null ? 0 : spilled.rowCount());
    }

    public long sizeBytes() {
        return held.sizeBytes() + (spilled == null ? 0 : spilled.spilledBytes());
    }

    /** Of equal rows, those of earlier runs come first. */
    public void add(Batch run) {
        Batch rows = cutoff == null ? run : cutoff.rowsBefore(run);
        if (rows.rowCount() == 0) {
            return;
        }
        held.add(rows);
        if (held.rowCount() / 2 >= limit && room.tryHold(heldBytes() + held.sizeBytes())) {
            cutAtLimit();
        }
        if (!room.tryHold(heldBytes())) {
            spill();
        }
    }

    /** Spills, if it can, when less than this is free for other work. */
    public void leaveFree(long bytes) {
        if (held.rowCount() > 0 && room.canSpill() && context.allowance().freeBytes() < bytes) {
            spill();
        }
    }

    private long heldBytes() {
        return held.sizeBytes() + (spilled == null ? 0 : spilled.heldBytes());
    }

    private void cutAtLimit() {
        try (Workers.Results<Batch> first = held.takeMerged(limit, context.workers())) {
            for (Batch rows = first.next(); rows != null; rows = first.next()) {
                held.add(rows);
                if (held.rowCount() == limit) {
                    cutoff = Cutoff.atEndOf(rows, order);
                }
                context.allowance().nextBatch();
            }
        }
    }

    private void spill() {
        if (spilled == null) {
            spilled = new SpilledRuns(layout, order, limit, sizes, context);
        }
        Cutoff end = spilled.add(held.takeBlocks(limit, context.workers()));
        cutoff = end == null ? cutoff : end;
        room.hold(heldBytes());
    }

    /** The next rows within the limit, in batches of any size. At the end it gives back its memory and file, and returns null. */
    public @Nullable Batch next() {
        if (isClosed) {
            return null;
        }
        if (merged == null) {
            merged = merge();
        }
        context.allowance().nextBatch();
        Batch rows = merged.next();
        if (rows == null) {
            close();
        }
        return rows;
    }

    private Workers.Results<Batch> merge() {
        if (spilled == null) {
            return held.takeMerged(limit, context.workers());
        }
        SpilledRuns runs = spilled;
        if (held.rowCount() > 0) {
            spill();
        }
        room.hold(runs.heldBytes() + runs.mergeBytes());
        return runs.merged();
    }

    /** Idempotent. */
    @Override
    public void close() {
        isClosed = true;
        try (room; SpilledRuns _ = spilled; Workers.Results<Batch> _ = merged) {
            held.clear();
            spilled = null;
            merged = null;
        }
    }
}
