package io.millrace.storage.merge;

import io.millrace.coordination.thread.ThreadPool;
import io.millrace.values.allowance.Allowance;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the stages of one merge side by side. In each step, one thread writes granules, one reads and orders the rows of a later step, and
 * all that are free copy the rows between these two into their order. Owned by one thread.
 */
final class PooledMerge implements SortedRows {
    /** Of the rows in each stage. Single granules differ too much in their times. */
    private static final long STEP_BYTES = 12 << 20;
    private static final int MOST_BLOCKS = 8;

    private final MergedRows rows;
    private final Consumer<KeyedBlock> writer;
    private final ThreadPool pool;
    private final Allowance allowance;
    private final MergeProgress progress;
    private final List<Supplier<KeyedBlock>> ordered = new ArrayList<>();
    private final Queue<KeyedBlock> copied = new ArrayDeque<>();
    private final List<KeyedBlock> unwritten = new ArrayList<>();
    private boolean isAllOrdered;

    /** @param progress counts what {@code rows} reads */
    PooledMerge(MergedRows rows, Consumer<KeyedBlock> writer, ThreadPool pool, Allowance allowance,
            MergeProgress progress) {
        this.rows = rows;
        this.writer = writer;
        this.pool = pool;
        this.allowance = allowance;
        this.progress = progress;
    }

    @Override
    public @Nullable KeyedBlock next() {
        while (copied.isEmpty() && !(isAllOrdered && ordered.isEmpty())) {
            step();
        }
        return copied.poll();
    }

    /** The writer gets it in the next step, or from {@link #flush}. */
    void write(KeyedBlock granule) {
        unwritten.add(granule);
    }

    void flush() {
        unwritten.forEach(writer);
        unwritten.clear();
    }

    private void step() {
        long unwrittenBytes = unwritten.stream().mapToLong(granule -> granule.block().sizeBytes()).sum();
        long neededBytes = unwrittenBytes + 3 * Math.max(STEP_BYTES, unwrittenBytes); // the copies, and what two stages keep of the sources
        if (unwritten.isEmpty() || 2 * neededBytes > allowance.freeBytes()) {
            stepAlone();
            return;
        }
        int blockCount = Math.clamp(STEP_BYTES * unwritten.size() / (unwrittenBytes + 1), 1, MOST_BLOCKS);
        KeyedBlock[] copies = new KeyedBlock[ordered.size()];
        List<Runnable> tasks = new ArrayList<>(
                List.of(() -> runAsTask(this::flush), () -> run(allowance, () -> order(blockCount))));
        for (int i = 0; i < copies.length; i++) {
            int place = i;
            Supplier<KeyedBlock> block = ordered.get(i);
            tasks.add(() -> runAsTask(() -> copies[place] = block.get()));
        }
        ordered.clear();
        try (Allowance stages = allowance.forTask()) {
            stages.hold(neededBytes);
            pool.forEach(tasks, Runnable::run);
        }
        Collections.addAll(copied, copies);
    }

    /** With the memory of a plain merge, while the size of granules is unknown or too large. */
    private void stepAlone() {
        flush();
        order(1);
        if (!ordered.isEmpty()) {
            copied.add(ordered.removeFirst().get());
        }
    }

    private void order(int blockCount) {
        long mostReadBytes = progress.bytesRead() + STEP_BYTES;
        while (!isAllOrdered && ordered.size() < blockCount && progress.bytesRead() < mostReadBytes) {
            Supplier<KeyedBlock> next = rows.nextUncopied();
            if (next == null) {
                isAllOrdered = true;
            } else {
                ordered.add(next);
            }
        }
    }

    private void runAsTask(Runnable work) {
        try (Allowance task = allowance.forTask()) {
            run(task, work);
        }
    }

    private static void run(Allowance under, Runnable work) {
        var _ = under.during(() -> {
            work.run();
            return true;
        });
    }
}
