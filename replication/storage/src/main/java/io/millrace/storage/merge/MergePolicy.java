package io.millrace.storage.merge;

import io.millrace.storage.table.VisiblePart;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;

/**
 * Chooses the parts to merge. A pure function of its arguments.
 *
 * <p>The <i>growth</i> of a merge is the size of all its sources divided by the size of the largest. It counts values, not files: a small
 * file is mostly fixed bytes, and a merged one is compressed better. With growth g a row is written about log(total / insert) / log(g)
 * times. Fresh parts must reach a high growth. That threshold falls as the partition fills, and with the time since its last
 * insert: while inserts go on, old parts still get neighbours of their size. Of the merges that pass
 * it, the one that writes the fewest bytes for each part it removes is chosen.
 *
 * <p>A <i>run</i> is a list of parts of one partition that are neighbours in block order and free to be merged.
 *
 * @param maxResultBytes what the node can afford now; the table's settings may allow less
 * @param maxMemoryBytes for one merge
 */
public record MergePolicy(MergeSettings settings, long maxResultBytes, long maxMemoryBytes) {
    private static final double FRESH_GROWTH = 8;
    /** While large parts arrive in quick succession, a short wait saves a whole rewrite. */
    private static final double BACKLOG_GROWTH = 64;
    private static final long BACKLOG_PART_BYTES = 4 << 20;
    /** The longest pause between their inserts, and the longest wait of a part for that growth. */
    private static final long BACKLOG_PAUSE_MS = 5_000;
    private static final long BACKLOG_WAIT_MS = 120_000;
    private static final double LEAST_GROWTH = 1.5;
    /** Added to the size of settled parts, so that tiny ones count as equal in the end. */
    private static final long PART_OVERHEAD_BYTES = 64 << 10;
    /** What publishing and fetching a result costs, as bytes written. */
    private static final long MERGE_OVERHEAD_BYTES = 1 << 20;
    /** The growth threshold falls between a quarter of this number of parts and all of it. */
    private static final int CROWDED_PARTS = 80;
    /** The growth threshold falls between these ages for a merge of up to 1 MiB. Larger merges wait longer, by the root of their size. */
    private static final long FRESH_MS = 60_000;
    private static final long SETTLED_MS = 600_000;
    /** Of merges that cost about the same the first is taken: one from the middle would leave small parts between large ones. */
    private static final double LATER_ADVANTAGE = 0.9;
    /** In a longer run only some parts are tried as the first source. */
    private static final int MAX_STARTS = 500;

    /**
     * The sources of the best background merge in one partition; empty when none is worth doing now.
     *
     * @param partCount all parts of the partition, also those that are in no run
     * @param lastInsertMs when the last of them appeared
     */
    public <P> List<P> select(List<List<P>> runs, Function<P, MergeCandidate> describe, int partCount,
            long lastInsertMs, long nowMs) {
        List<P> best = List.of();
        double leastCost = Double.MAX_VALUE;
        for (List<P> run : runs) {
            List<MergeCandidate> parts = run.stream().map(describe).toList();
            for (int from = 0; from < parts.size() - 1; from += 1 + parts.size() / MAX_STARTS) {
                Choice choice = bestPrefix(parts.subList(from, parts.size()), partCount, lastInsertMs, nowMs);
                if (choice.cost() < leastCost * LATER_ADVANTAGE) {
                    leastCost = choice.cost();
                    best = run.subList(from, from + choice.count());
                }
            }
        }
        return List.copyOf(best);
    }

    private record Choice(int count, double cost) {}

    private Choice bestPrefix(List<MergeCandidate> parts, int partCount, long lastInsertMs, long nowMs) {
        int most = fittingCount(parts, settings.maxSourceCount());
        boolean hasBacklog = nowMs - lastInsertMs < BACKLOG_PAUSE_MS
                && parts.getLast().fileBytes() >= BACKLOG_PART_BYTES;
        Choice best = new Choice(0, Double.MAX_VALUE);
        MergeWindow window = new MergeWindow();
        for (int i = 0; i < most; i++) {
            window.add(parts.get(i));
            if (window.fileBytes() > Math.min(maxResultBytes, settings.maxResultBytes())) {
                break;
            }
            if (i > 0) {
                boolean isFull = window.count() == most && most < parts.size();
                double cost = (double) (window.fileBytes() + MERGE_OVERHEAD_BYTES) / i;
                double settling = settling(window, nowMs - Math.max(lastInsertMs, window.newestMs()));
                if (cost < best.cost()
                        && growth(window, settling) >= bar(window, isFull, partCount, settling, hasBacklog, nowMs)) {
                    best = new Choice(window.count(), cost);
                }
            }
        }
        return best;
    }

    private int fittingCount(List<MergeCandidate> parts, int maxCount) {
        MergeWindow window = new MergeWindow();
        for (MergeCandidate part : parts) {
            window.add(part);
            if (window.count() > maxCount || window.memoryBytes() > maxMemoryBytes) {
                return window.count() - 1;
            }
        }
        return parts.size();
    }

    private static double growth(MergeWindow window, double settling) {
        long overheadBytes = 1 + (long) (PART_OVERHEAD_BYTES * settling);
        return (double) (window.valueBytes() + window.count() * overheadBytes)
                / (window.largestValueBytes() + overheadBytes);
    }

    /** From 0 for fresh parts to 1 for old ones. */
    private static double settling(MergeWindow window, long quietMs) {
        if (quietMs <= FRESH_MS) {
            return 0;
        }
        double maxWait = Math.sqrt(Math.max(1, window.fileBytes() / (double) (1 << 20)));
        return Math.clamp((quietMs / maxWait - FRESH_MS) / (SETTLED_MS - FRESH_MS), 0, 1);
    }

    /** A full merge can take no more sources, so waiting would not make it better. While inserts wait, any merge will do. */
    private double bar(MergeWindow window, boolean isFull, int partCount, double settling, boolean hasBacklog,
            long nowMs) {
        int crowded = Math.min(CROWDED_PARTS, settings.insertLimit());
        double pressure = Math.clamp((partCount - crowded * 0.25) / (crowded * 0.75), 0, 1);
        long ageMs = nowMs - window.newestMs();
        if ((settings.forceAfterMs() > 0 && ageMs >= settings.forceAfterMs()) || (isFull && pressure >= 1)
                || partCount >= settings.insertLimit()) {
            return 1;
        }
        double highest = isFull ? Math.clamp(window.count() * 0.6, LEAST_GROWTH, FRESH_GROWTH)
                : hasBacklog && nowMs - window.oldestMs() < BACKLOG_WAIT_MS ? BACKLOG_GROWTH : FRESH_GROWTH;
        return highest - (highest - LEAST_GROWTH) * Math.max(pressure, settling);
    }

    /**
     * For OPTIMIZE: cuts a run into groups that can each be merged at once, whatever their growth and size. Repeat with the results
     * until one group is left. A part that fits into memory with no neighbour is a group by itself.
     */
    public List<List<VisiblePart>> groups(List<VisiblePart> run) {
        List<MergeCandidate> parts = run.stream().map(MergeCandidate::of).toList();
        int maxCount = Math.max(settings.maxSourceCount(), MergeSettings.DEFAULT.maxSourceCount());
        List<List<VisiblePart>> groups = new ArrayList<>();
        int from = 0;
        while (from < run.size()) {
            int end = from + Math.max(1, fittingCount(parts.subList(from, parts.size()), maxCount));
            groups.add(List.copyOf(run.subList(from, end)));
            from = end;
        }
        return groups;
    }

    /** How many parts of a run fit into one merge with a neighbour. The others will stay as they are. */
    public int mergeableCount(List<MergeCandidate> run) {
        BitSet mergeable = new BitSet();
        for (int i = 0; i + 1 < run.size(); i++) {
            if (run.get(i).fileBytes() + run.get(i + 1).fileBytes() <= Math.min(maxResultBytes,
                    settings.maxResultBytes()) && fittingCount(run.subList(i, i + 2), settings.maxSourceCount()) == 2) {
                mergeable.set(i, i + 2);
            }
        }
        return mergeable.cardinality();
    }

    /** An estimate of the memory that merging these parts takes. */
    public static long memoryBytes(List<VisiblePart> sources) {
        MergeWindow window = new MergeWindow();
        sources.forEach(part -> window.add(MergeCandidate.of(part)));
        return window.memoryBytes();
    }
}
