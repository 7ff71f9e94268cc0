package io.millrace.ingest.budget;

import java.time.Duration;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * How often the consumers of a node may flush early, all together. After a flush a consumer rests for as long as the budget needs to give
 * one commit to each consumer that is resting. So busy consumers get equal shares, and one that was quiet does not wait. For any thread.
 */
public final class CommitBudget {
    private final int commitsPerSecond;
    /** When the rests end. At most one for each consumer. Guarded by this. */
    private final Queue<Long> endsNs = new PriorityQueue<>((one, other) -> Long.signum(one - other));

    public CommitBudget(int commitsPerSecond) {
        if (commitsPerSecond < 1) {
            throw new IllegalArgumentException("commitsPerSecond=" + commitsPerSecond);
        }
        this.commitsPerSecond = commitsPerSecond;
    }

    /** The default: a small commit takes some milliseconds of one core, and ZooKeeper serves many nodes. */
    public static int commitsPerSecondFor(int cores) {
        return Math.clamp(25L * cores, 50, 200);
    }

    /**
     * Counts a commit of a consumer whose last rest is over, and returns its next.
     *
     * @param longest the consumer flushes after this time in any case
     */
    public synchronized Duration rest(long nowNs, Duration longest) {
        while (!endsNs.isEmpty() && endsNs.element() - nowNs <= 0) {
            endsNs.remove();
        }
        long restNs = Math.min(longest.toNanos(), TimeUnit.SECONDS.toNanos(endsNs.size() + 1L) / commitsPerSecond);
        endsNs.add(nowNs + restNs);
        return Duration.ofNanos(restNs);
    }
}
