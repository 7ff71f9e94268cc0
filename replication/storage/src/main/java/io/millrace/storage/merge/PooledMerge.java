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
 * Runs the stages of one merge side by side. In each step, one thread writes granules, one reads and chooses the rows of a later step, and
 * all that are free sort and copy the rows between these two. Owned by one thread.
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
    private final List<Supplier<KeyedBlock>> chosen = new ArrayList<>();
    private final Queue<KeyedBlock> copied = new ArrayDeque<>();
    private final List<KeyedBlock> unwritten = new ArrayList<>();
    private boolean isAllChosen;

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
        while (copied.isEmpty() && !(isAllChosen && chosen.isEmpty())) {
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
        KeyedBlock[] copies = new KeyedBlock[chosen.size()];
        List<Runnable> tasks = new ArrayList<>(
                List.of(() -> runAsTask(this::flush), () -> run(allowance, () -> choose(blockCount))));
        for (int i = 0; i < copies.length; i++) {
            int place = i;
            Supplier<KeyedBlock> block = chosen.get(i);
            tasks.add(() -> runAsTask(() -> copies[place] = block.get()));
        }
        chosen.clear();
        try (Allowance stages = allowance.forTask()) {
            stages.hold(neededBytes);
            pool.forEach(tasks, Runnable::run);
        }
        Collections.addAll(copied, copies);
    }

    /** With the memory of a plain merge, while the size of granules is unknown or too large. */
    private void stepAlone() {
        flush();
        choose(1);
        if (!chosen.isEmpty()) {
            copied.add(chosen.removeFirst().get());
        }
    }

    private void choose(int blockCount) {
        long mostReadBytes = progress.bytesRead() + STEP_BYTES;
        while (!isAllChosen && chosen.size() < blockCount && progress.bytesRead() < mostReadBytes) {
            Supplier<KeyedBlock> next = rows.nextUncopied();
            if (next == null) {
                isAllChosen = true;
            } else {
                chosen.add(next);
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
