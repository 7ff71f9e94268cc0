package io.millrace.ingest.consume;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.znode.Watch;
import io.millrace.ingest.seek.TableSeek;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Makes one consumer follow commands and seeks. Owned by the consumer's thread, but for {@link #isQuietSince}. */
final class ConsumerControl implements AutoCloseable {
    /** The polling interval for seeks, since ZooKeeper's notification can be lost. */
    private static final Duration LOOK_ANYWAY = Duration.ofMinutes(1);

    private final Subscription subscription;
    private final Timing timing;
    private final PauseSwitch pauses;
    private final Assignment assignment;
    private final Acquisition acquisition;
    private final BlockFiller filler;
    private final ConsumerLog log;
    private final SeekRequests seeks;
    private final AtomicBoolean isNotified = new AtomicBoolean();
    private @Nullable Watch watch;
    private long nextLookNs;
    private PauseSwitch.Commands seen;
    private boolean isRefreshing;
    private volatile boolean hasWork;
    /** The last command after which nothing was left to commit. */
    private volatile long quietAt;

    ConsumerControl(Subscription subscription, Timing timing, PauseSwitch pauses, Assignment assignment,
            Acquisition acquisition, BlockFiller filler, ConsumerLog log,
            SeekRequests seeks) {
        this.subscription = subscription;
        this.timing = timing;
        this.pauses = pauses;
        this.assignment = assignment;
        this.acquisition = acquisition;
        this.filler = filler;
        this.log = log;
        this.seeks = seeks;
        this.seen = pauses.commands();
        this.nextLookNs = timing.inNs(LOOK_ANYWAY);
    }

    /** Calling {@code rouse} makes an idle consumer notice a seek. */
    void start(Runnable rouse) {
        pauses.add(this);
        watch = subscription.ledgers().watchMoves(subscription.group(), () -> {
            isNotified.set(true);
            rouse.run();
        });
    }

    /** Once in each round, before the poll. */
    void follow(boolean hasBlockInFlight) {
        hasWork = hasBlockInFlight || !assignment.isEmpty(); // set before reading the commands, so that their sender sees it
        PauseSwitch.Commands now = pauses.commands();
        if (now.lastDrop() > seen.count()) {
            dropOpenBlock();
        }
        if (now.count() > seen.count()) {
            isRefreshing = now.isRefresh();
            if (isRefreshing && !filler.open().hasProgress()) {
                filler.renewEmpty(); // the block gets a whole flush interval
            }
        }
        seen = now;
        if (!hasBlockInFlight && !filler.open().hasProgress() && filler.polled().isEmpty()) {
            quietAt = now.count();
        }
        pendingSeeks().forEach((partition, offset) -> {
            OwnedPartition owned = assignment.get(partition);
            if (owned != null && !owned.hasUncommitted()) {
                seeks.done(partition, offset);
                filler.polled().drop(Set.of(partition));
                acquisition.seek(owned, offset);
            }
        });
    }

    boolean isQuietSince(long command) {
        return !hasWork || quietAt >= command;
    }

    boolean forbidsFetching() {
        return seen.isHalted() && !isRefreshing || !pendingSeeks().isEmpty() || pauses.isHeld();
    }

    /** Whether the open block is to be committed before it is full or due. */
    boolean wantsFlush() {
        return forbidsFetching() || isRefreshing && !seen.isHalted();
    }

    /** A refresh of a stopped table reads one block, which has a whole flush interval. */
    boolean isRefreshing() {
        return isRefreshing;
    }

    /** The open block was handed over, or its time passed without a message. */
    void blockEnded() {
        if (isRefreshing && seen.isHalted()) {
            dropOpenBlock(); // the rest of the poll would become a second block
        }
        isRefreshing = false;
    }

    private void dropOpenBlock() {
        filler.drop();
        assignment.rewind(false);
    }

    private Map<TopicPartition, Long> pendingSeeks() {
        if (seeks.isEmpty()) {
            return Map.of();
        }
        Map<TopicPartition, Long> mine = new HashMap<>(seeks.pending());
        mine.keySet().removeIf(partition -> {
            OwnedPartition owned = assignment.get(partition);
            return owned == null || owned.phase() == PartitionPhase.ACQUIRING || owned.phase() == PartitionPhase.FENCED;
        });
        return mine;
    }

    /** The assigned topic partitions whose ledgers a {@link TableSeek} has taken. Asks ZooKeeper only if there may be some. */
    List<TopicPartition> findMoved(long nowNs) {
        if (!isNotified.getAndSet(false) && nowNs - nextLookNs < 0) {
            return List.of();
        }
        nextLookNs = timing.inNs(LOOK_ANYWAY);
        List<OwnedPartition> held = assignment.all()
                .stream()
                .filter(each -> each.phase() != PartitionPhase.ACQUIRING)
                .toList();
        try {
            Map<LedgerKey, LedgerState> ledgers = subscription.ledgers()
                    .readAll(held.stream().map(OwnedPartition::key).toList());
            return held.stream()
                    .filter(each -> Optional.ofNullable(ledgers.get(each.key()))
                            .filter(TableSeek::isWaiting)
                            .isPresent())
                    .map(OwnedPartition::topicPartition)
                    .toList();
        } catch (RetriableException | CorruptionException e) {
            log.failed("cannot check the ledgers for seeks", e);
            return List.of();
        }
    }

    @Override
    public void close() {
        pauses.remove(this);
        if (watch != null) {
            watch.close();
        }
    }
}
