package io.millrace.ingest.consume;

import io.millrace.ingest.block.FlushDelay;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a consumer closes a block before the block is full or has reached its maximum age. That happens when a query waits for the
 * block's messages, and, in a table without a flush interval, when the consumer has caught up. Not thread-safe; owned by the consumer's
 * thread.
 */
final class EarlyFlush {
    private static final FlushDelay SHORTEST = new FlushDelay(Duration.ofMillis(200), "");
    /** If early flushes are further apart than this, the consumer's state shows the period and the reason. */
    private static final Duration NOTICEABLE = Duration.ofSeconds(1);
    /**
     * The period between early flushes is at least this many times the time for running the views and writing the parts.
     * {@code COMMIT_FACTOR} is the same kind of factor for the time that ZooKeeper and the quorum take.
     */
    private static final int WRITE_FACTOR = 2;
    private static final int COMMIT_FACTOR = 5;
    /** Slow writes or commits lengthen the period between early flushes only if this many blocks in a row were slow. */
    private static final int SLOW_BLOCKS = 3;

    private final BlockRules blocks;
    private final Assignment assignment;
    private final AwaitedOffsets awaited;
    private final Deque<FlushDelay> slowness = new ArrayDeque<>(Collections.nCopies(SLOW_BLOCKS, FlushDelay.NONE));
    private FlushDelay delay = FlushDelay.NONE;
    private long closedNs;
    private long restEndNs;
    /** The topic partitions that have not been read to their end since the early flush became due; null until the flush is due. */
    private @Nullable List<OwnedPartition> behind;

    EarlyFlush(BlockRules blocks, Assignment assignment, AwaitedOffsets awaited, long nowNs) {
        this.blocks = blocks;
        this.assignment = assignment;
        this.awaited = awaited;
        this.closedNs = nowNs;
        this.restEndNs = nowNs;
    }

    /**
     * Returns whether a query waits for messages in the open block. Call this method and {@link #isDue} only when the open block has
     * messages and all polled messages are decoded.
     */
    boolean isAwaited(long nowNs) {
        return awaited.areInOpenBlock(assignment, nowNs);
    }

    boolean isDue(long nowNs) {
        return dueInNs(nowNs) <= 0 && hasCaughtUp();
    }

    /**
     * Returns whether each topic partition has been read to its end at least once since the flush became due. Under a steady flow of
     * messages, the topic partitions would never all be at their ends at the same moment.
     */
    private boolean hasCaughtUp() {
        if (behind == null) {
            behind = new ArrayList<>(assignment.all());
        }
        behind.removeIf(partition -> !assignment.isBehind(partition));
        return behind.isEmpty();
    }

    /** Returns the time until a consumer that has caught up may flush, or {@code Long.MAX_VALUE} if the table does not flush early. */
    long dueInNs(long nowNs) {
        return blocks.commits().isEmpty() ? Long.MAX_VALUE : delay.period().toNanos() - (nowNs - closedNs);
    }

    /** Records that a block was closed, for whatever reason, and starts the period until the next early flush. */
    void blockClosed(long nowNs) {
        closedNs = nowNs;
        behind = null;
        blocks.commits()
                .filter(_ -> nowNs - restEndNs >= 0)
                .ifPresent(budget -> restEndNs = nowNs + budget.rest(nowNs, blocks.limits().maxAge()).toNanos());
        delay = SHORTEST.or(new FlushDelay(Duration.ofNanos(restEndNs - nowNs),
                "the node's pipelines share kafka_commits_per_second"));
    }

    /**
     * Records how long the last block took to be written and committed, and lengthens the period between early flushes if the sink is slow.
     */
    void finished(Duration write, Duration commit) {
        slowness.removeFirst();
        slowness.add(new FlushDelay(write.multipliedBy(WRITE_FACTOR), "its views or the disk are slow")
                .or(new FlushDelay(commit.multipliedBy(COMMIT_FACTOR), "ZooKeeper or a quorum is slow")));
        delay = delay.or(Collections.min(slowness, Comparator.comparing(FlushDelay::period)))
                .or(blocks.sink().flushDelay());
    }

    /**
     * Returns a text for the consumer's state that says by how much early flushes are held back, and why. The text is empty unless the
     * consumer has flushed lately and the delay is noticeable.
     */
    String describe(long nowNs) {
        long periodMs = Math.min(delay.period().toMillis(), blocks.limits().maxAge().toMillis());
        boolean isHeldBack = blocks.commits().isPresent() && periodMs > NOTICEABLE.toMillis()
                && !delay.reason().isEmpty() && nowNs - closedNs < 2 * blocks.limits().maxAge().toNanos();
        return !isHeldBack ? ""
                : String.format(Locale.ROOT, "%s%.1f s, because %s", ConsumerStatus.HELD_BACK, periodMs / 1000.0,
                        delay.reason());
    }
}
