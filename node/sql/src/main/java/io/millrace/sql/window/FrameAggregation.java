package io.millrace.sql.window;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An aggregate function over the frame of each row. It only adds rows and merges states, both in the order of the rows, so it works for
 * every function. Equal frames are computed once.
 *
 * <p>Frames that only grow share one state. Sliding frames are split in halves again and again. The rows that all frames of a half have
 * in common, its <i>core</i>, are aggregated once, from the core of the whole. For n rows that adds O(n log n) rows and merges O(n) states,
 * and O(log n) states are alive at a time.
 *
 * <p>Used once, by one thread.
 */
final class FrameAggregation {
    /** Frames with no more rows outside their core, on average, are not split further. */
    private static final int FEW_ROWS = 16;
    private static final int MAX_FRAMES_AT_ONCE = 1024;
    private static final long LARGE_STATE_BYTES = 1 << 16;
    private static final int BATCH_ROWS = 8192;

    /** @param heldBytes of this state and those it was made from */
    private record Core(Accumulator state, int start, int end, long heldBytes) {}

    private final AggregateFunction function;
    private final WindowRows rows;
    private final int[] frameOfRow;
    private final int[] rowOfFrame;
    private final ColumnBuilder results;
    private final int[] firstGroup = new int[BATCH_ROWS];
    private int frameCount;
    private long heldBytes;

    FrameAggregation(AggregateFunction function, WindowRows rows) {
        this.function = function;
        this.rows = rows;
        this.frameOfRow = new int[rows.rowCount()];
        this.rowOfFrame = new int[rows.rowCount()];
        this.results = function.type().newBuilder(0);
    }

    /** @param isCheapToMerge whether a state is one value, which a merge changes as its rows would */
    Column compute(boolean isGrowing, boolean isCheapToMerge) {
        RowSpans frames = rows.frames();
        for (int row = 0; row < frameOfRow.length; row++) {
            if (row == 0 || frames.start(row) != frames.start(row - 1) || frames.end(row) != frames.end(row - 1)) {
                rowOfFrame[frameCount++] = row;
            }
            frameOfRow[row] = frameCount - 1;
        }
        try {
            if (!isGrowing) {
                slide(0, frameCount, null);
            } else if (IntStream.range(0, frameCount).allMatch(this::beginsPartition)) {
                computeApart();
            } else if (isCheapToMerge) {
                growByMerging();
            } else {
                grow();
            }
            return frameCount == frameOfRow.length ? results.build()
                    : results.build().gather(frameOfRow, frameOfRow.length);
        } finally {
            rows.allowance().hold(-heldBytes);
        }
    }

    private int start(int frame) {
        return rows.frames().start(rowOfFrame[frame]);
    }

    private int end(int frame) {
        return rows.frames().end(rowOfFrame[frame]);
    }

    private void grow() {
        int frame = 0;
        while (frame < frameCount) {
            Accumulator state = newStates(1);
            int start = start(frame);
            int added = start;
            while (frame < frameCount && start(frame) == start) {
                add(state, added, end(frame), 0);
                added = end(frame++);
                emit(state, 1, 0);
            }
        }
    }

    /** Of frames that only grow. */
    private boolean beginsPartition(int frame) {
        return frame == 0 || start(frame) != start(frame - 1);
    }

    /** Each partition has one frame. */
    private void computeApart() {
        for (int from = 0; from < frameCount; from += MAX_FRAMES_AT_ONCE) {
            int to = Math.min(frameCount, from + MAX_FRAMES_AT_ONCE);
            emit(statesOfNewRows(from, to), to - from, 0);
        }
    }

    /** As {@link #grow}, but rows are added and results are made for many frames at once. */
    private void growByMerging() {
        Accumulator running = newStates(1);
        int current = 0;
        for (int from = 0; from < frameCount; from += MAX_FRAMES_AT_ONCE) {
            int count = Math.min(frameCount - from, MAX_FRAMES_AT_ONCE);
            Accumulator added = statesOfNewRows(from, from + count);
            Accumulator states = newStates(count);
            Accumulator before = running;
            running = newStates(count + 1);
            running.merge(0, before, current);
            current = 0;
            for (int group = 0; group < count; group++) {
                current += beginsPartition(from + group) ? 1 : 0;
                running.merge(current, added, group);
                states.merge(group, running, current);
            }
            emit(states, count, 0);
        }
    }

    /** A group for each of these frames that only grow, with the rows that the frame before it lacks. */
    private Accumulator statesOfNewRows(int from, int to) {
        Accumulator states = newStates(to - from);
        int[] picked = new int[Math.min(BATCH_ROWS,
                end(to - 1) - (beginsPartition(from) ? start(from) : end(from - 1)))];
        int[] groups = new int[picked.length];
        int count = 0;
        for (int frame = from; frame < to; frame++) {
            for (int row = beginsPartition(frame) ? start(frame) : end(frame - 1); row < end(frame); row++) {
                picked[count] = row;
                groups[count++] = frame - from;
                if (count == picked.length) {
                    addPicked(states, picked, groups, count, to - from);
                    account(states.sizeBytes(to - from));
                    count = 0;
                }
            }
        }
        addPicked(states, picked, groups, count, to - from);
        return states;
    }

    private void addPicked(Accumulator states, int[] picked, int[] groups, int rowCount, int groupCount) {
        if (rowCount > 0) {
            states.add(arguments(column -> column.gather(picked, rowCount)), groups, rowCount, groupCount);
        }
    }

    private void slide(int from, int to, @Nullable Core outer) {
        int count = to - from;
        if (isCheap(from, to, outer)) {
            computeEach(from, to, outer);
            return;
        }
        Core core = start(to - 1) < end(from) ? widen(outer, start(to - 1), end(from)) : null;
        if (core != null && count == 1) {
            emit(core.state(), 1, bytesOf(outer));
        } else {
            slide(from, from + count / 2, core);
            slide(from + count / 2, to, core);
        }
    }

    private boolean isCheap(int from, int to, @Nullable Core core) {
        if (to - from > MAX_FRAMES_AT_ONCE || (core != null && core.state().sizeBytes(1) > LARGE_STATE_BYTES)) {
            return false;
        }
        long outside = 0;
        for (int frame = from; frame < to; frame++) {
            outside += end(frame) - start(frame) - (core == null ? 0 : core.end() - core.start());
        }
        return outside <= (long) FEW_ROWS * (to - from);
    }

    private Core widen(@Nullable Core core, int start, int end) {
        Accumulator state = newStates(1);
        if (core == null) {
            add(state, start, end, 0);
        } else {
            add(state, start, core.start(), core.heldBytes());
            state.merge(0, core.state(), 0);
            add(state, core.end(), end, core.heldBytes());
        }
        return new Core(state, start, end, bytesOf(core) + state.sizeBytes(1));
    }

    /** A group for each frame. */
    private void computeEach(int from, int to, @Nullable Core core) {
        Accumulator states = newStates(to - from);
        if (core == null) {
            addEach(states, from, to, 0, rows.rowCount());
        } else {
            addEach(states, from, to, 0, core.start());
            for (int group = 0; group < to - from; group++) {
                states.merge(group, core.state(), 0);
            }
            addEach(states, from, to, core.end(), rows.rowCount());
        }
        emit(states, to - from, bytesOf(core));
    }

    /** Adds to each frame's group those of its rows that lie between two rows. */
    private void addEach(Accumulator states, int from, int to, int fromRow, int endRow) {
        int[] picked = new int[FEW_ROWS * (to - from)];
        int[] groups = new int[picked.length];
        int count = 0;
        for (int frame = from; frame < to; frame++) {
            int end = Math.min(endRow, end(frame));
            for (int row = Math.max(fromRow, start(frame)); row < end; row++) {
                picked[count] = row;
                groups[count++] = frame - from;
            }
        }
        addPicked(states, picked, groups, count, to - from);
    }

    private void add(Accumulator state, int fromRow, int endRow, long otherBytes) {
        for (int row = fromRow; row < endRow; row += BATCH_ROWS) {
            int first = row;
            int count = Math.min(BATCH_ROWS, endRow - row);
            state.add(arguments(column -> column.slice(first, first + count)), firstGroup, count, 1);
            account(otherBytes + state.sizeBytes(1));
        }
    }

    private Column[] arguments(UnaryOperator<Column> part) {
        Column[] columns = new Column[rows.arguments().size()];
        for (int i = 0; i < columns.length; i++) {
            columns[i] = part.apply(rows.arguments().get(i));
        }
        return columns;
    }

    private Accumulator newStates(int groupCount) {
        Accumulator states = function.newAccumulator();
        states.reserve(groupCount);
        return states;
    }

    private void emit(Accumulator states, int groupCount, long otherBytes) {
        Column values = states.result(groupCount);
        for (int group = 0; group < groupCount; group++) {
            results.appendFrom(values, group);
        }
        account(otherBytes + states.sizeBytes(groupCount));
    }

    private static long bytesOf(@Nullable Core core) {
        return core == null ? 0 : core.heldBytes();
    }

    /** Also ends a statement that was cancelled. */
    private void account(long stateBytes) {
        long bytes = stateBytes + results.sizeBytes();
        rows.allowance().nextBatch();
        rows.allowance().hold(bytes - heldBytes);
        heldBytes = bytes;
    }
}
