package io.millrace.storage.mergescheduler;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/** The running and the latest merges of a node. In memory; for any thread. */
public final class MergeHistory {
    /** Bounds the memory: old merges are forgotten when together they name more sources than this. */
    private static final int KEPT_SOURCES = 10_000;

    private final List<RunningMerge> running = new ArrayList<>();
    private final Deque<FinishedMerge> recent = new ArrayDeque<>();
    private volatile Consumer<FinishedMerge> listener = _ -> {};
    private int recentSources;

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
    }

    /** Oldest first. */
    public synchronized List<RunningMerge> running() {
        return List.copyOf(running);
    }

    /** Oldest first. */
    public synchronized List<FinishedMerge> recent() {
        return List.copyOf(recent);
    }
}
