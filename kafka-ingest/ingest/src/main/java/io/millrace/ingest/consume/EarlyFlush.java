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
 * Decides when a block is cut before it is full or due: when a query waits for it, and in a table without a flush interval when the consumer
 * has caught up. Owned by the consumer's thread.
 */
final class EarlyFlush {
    private static final FlushDelay SHORTEST = new FlushDelay(Duration.ofMillis(200), "");
    /** A longer period is shown in the consumer's state. */
    private static final Duration NOTICEABLE = Duration.ofSeconds(1);
    /** The period is at least so many times what views and writing take, and what ZooKeeper and a quorum take. */
    private static final int WRITE_FACTOR = 2;
    private static final int COMMIT_FACTOR = 5;
    /** Only if this many blocks in a row were slow. */
    private static final int SLOW_BLOCKS = 3;

    private final BlockRules blocks;
    private final Assignment assignment;
    private final AwaitedOffsets awaited;
    private final Deque<FlushDelay> slowness = new ArrayDeque<>(Collections.nCopies(SLOW_BLOCKS, FlushDelay.NONE));
    private FlushDelay delay = FlushDelay.NONE;
    private long closedNs;
    private long restEndNs;
    /** The topic partitions that have not been at their end since the flush became due; null before. */
    private @Nullable List<OwnedPartition> behind;

    EarlyFlush(BlockRules blocks, Assignment assignment, AwaitedOffsets awaited, long nowNs) {
        this.blocks = blocks;
        this.assignment = assignment;
        this.awaited = awaited;
        this.closedNs = nowNs;
        this.restEndNs = nowNs;
    }

    /** Whether a query waits for the open block. Call it and {@link #isDue} when that has messages, and all that was polled is decoded. */
    boolean isAwaited(long nowNs) {
        return awaited.areInOpenBlock(assignment, nowNs);
    }

    boolean isDue(long nowNs) {
        return dueInNs(nowNs) <= 0 && hasCaughtUp();
    }

    /** Under a steady flow the topic partitions are never all at their ends at once, so each has to be there only once. */
    private boolean hasCaughtUp() {
        if (behind == null) {
            behind = new ArrayList<>(assignment.all());
        }
        behind.removeIf(partition -> !assignment.isBehind(partition));
        return behind.isEmpty();
    }

    /** Until a consumer that has caught up may flush. */
    long dueInNs(long nowNs) {
        return blocks.commits().isEmpty() ? Long.MAX_VALUE : delay.period().toNanos() - (nowNs - closedNs);
    }

    /** A block was cut, for whatever reason. */
    void cut(long nowNs) {
        closedNs = nowNs;
        behind = null;
        blocks.commits()
                .filter(_ -> nowNs - restEndNs >= 0)
                .ifPresent(budget -> restEndNs = nowNs + budget.rest(nowNs, blocks.limits().maxAge()).toNanos());
        delay = SHORTEST.or(new FlushDelay(Duration.ofNanos(restEndNs - nowNs),
                "the node's pipelines share kafka_commits_per_second"));
    }

    /** The block that was cut last is through the sink. */
    void finished(Duration write, Duration commit) {
        slowness.removeFirst();
        slowness.add(new FlushDelay(write.multipliedBy(WRITE_FACTOR), "its views or the disk are slow")
                .or(new FlushDelay(commit.multipliedBy(COMMIT_FACTOR), "ZooKeeper or a quorum is slow")));
        delay = delay.or(Collections.min(slowness, Comparator.comparing(FlushDelay::period)))
                .or(blocks.sink().flushDelay());
    }

    /** For the consumer's state; empty unless it has flushed lately, and is held back. */
    String describe(long nowNs) {
        long periodMs = Math.min(delay.period().toMillis(), blocks.limits().maxAge().toMillis());
        boolean isHeldBack = blocks.commits().isPresent() && periodMs > NOTICEABLE.toMillis()
                && !delay.reason().isEmpty() && nowNs - closedNs < 2 * blocks.limits().maxAge().toNanos();
        return !isHeldBack ? ""
                : String.format(Locale.ROOT, "%s%.1f s, because %s", ConsumerStatus.HELD_BACK, periodMs / 1000.0,
                        delay.reason());
    }
}
