package io.millrace.storage.mergescheduler;

import io.millrace.coordination.log.PartFact;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/** The running and the latest merges of a node. In memory; for any thread. */
public final class MergeHistory {
    /** Bounds the memory: old merges are forgotten when together they name more sources than this. */
    private static final int KEPT_SOURCES = 10_000;

    /** Sums since the node started. Rows and bytes are those of committed merges; bytes are file sizes. */
    public record Totals(long committed, long failed, long sourceRows, long resultBytes, long elapsedNs) {}

    private final List<RunningMerge> running = new ArrayList<>();
    private final Deque<FinishedMerge> recent = new ArrayDeque<>();
    private volatile Consumer<FinishedMerge> listener = _ -> {};
    private int recentSources;
    private Totals totals = new Totals(0, 0, 0, 0, 0);

    MergeHistory() {}

    /** Sets the listener for each merge that ends, on the thread that ran it. */
    public void onFinished(Consumer<FinishedMerge> next) {
        listener = next;
    }

    synchronized void started(RunningMerge merge) {
        running.add(merge);
    }

    void finished(FinishedMerge end) {
        remember(end);
        listener.accept(end);
    }

    private synchronized void remember(FinishedMerge end) {
        running.remove(end.merge());
        recent.addLast(end);
        recentSources += end.merge().sources().size();
        while (recentSources > KEPT_SOURCES) {
            recentSources -= recent.removeFirst().merge().sources().size();
        }
        int committed = end.failure().isEmpty() ? 1 : 0;
        totals = new Totals(totals.committed() + committed, totals.failed() + 1 - committed,
                totals.sourceRows() + committed * end.merge().sourceRows(),
                totals.resultBytes() + end.result().map(PartFact::sizeBytes).orElse(0L),
                totals.elapsedNs() + end.duration().toNanos());
    }

    /** Oldest first. */
    public synchronized List<RunningMerge> running() {
        return List.copyOf(running);
    }

    /** Oldest first. */
    public synchronized List<FinishedMerge> recent() {
        return List.copyOf(recent);
    }

    public synchronized Totals totals() {
        return totals;
    }
}
