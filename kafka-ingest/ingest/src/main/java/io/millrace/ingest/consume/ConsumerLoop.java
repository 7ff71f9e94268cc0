package io.millrace.ingest.consume;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.commit.StaleViewsException;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Versioned;
import io.millrace.ingest.block.PoisonException;
import io.millrace.ingest.budget.ConsumerMemory;
import io.millrace.ingest.consume.CommitPipeline.Finished;
import io.millrace.ingest.consume.CommitPipeline.Result;
import io.millrace.ingest.source.Departure;
import io.millrace.ingest.source.RecordSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The main loop of one consumer with one Kafka client: it polls, fills blocks, hands them to the commit thread and handles their results.
 * Its thread, {@code kafka-<db>.<table>-<i>}, calls {@link #step} again and again. Nothing here is durable; a loop that dies is replaced by
 * a new one with a new client.
 */
final class ConsumerLoop implements ConsumerRebalanceListener {
    /**
     * How long the loop waits for the block in flight when the next block is already full or due. The wait is short, because the consumer
     * must keep polling to stay in its group.
     */
    private static final Duration COMMIT_WAIT = Duration.ofMillis(50);
    /** The longest poll while the open block should be flushed early, but still has to wait for the block in flight. */
    private static final Duration EARLY_WAIT = Duration.ofMillis(10);

    private final ConsumerSetup setup;
    private final Timing timing;
    private final RecordSource source;
    private final CommitPipeline pipeline;
    private final TopicWatch topicWatch;
    private final ConsumerLog log;
    private final SeekRequests seeks;
    private final Assignment assignment;
    private final LedgerIdentity identity;
    private final Parking parking;
    private final Acquisition acquisition;
    private final BlockFiller filler;
    private final EarlyFlush early;
    private final ConsumerMemory memory;
    private final MemoryBackoff turns;
    private final ConsumerControl steering;
    private final StateDisplay display;
    private final Retry blockBackoff;
    private long backOffUntilNs;
    private boolean backingOff;
    private boolean isClosing;

    ConsumerLoop(ConsumerSetup setup, RecordSource source, CommitPipeline pipeline, TopicWatch topicWatch,
            ConsumerLog log, SeekRequests seeks, String owner) {
        this.setup = setup;
        this.timing = setup.timing();
        this.source = source;
        this.pipeline = pipeline;
        this.topicWatch = topicWatch;
        this.log = log;
        this.seeks = seeks;
        this.assignment = new Assignment(setup.subscription(), timing, setup.pauses(), source);
        this.identity = new LedgerIdentity(setup.subscription(), timing, log);
        this.parking = new Parking(setup.subscription().pins(), timing, source, assignment, log);
        this.acquisition = new Acquisition(setup.subscription(), timing, source, assignment, log, identity, parking,
                owner);
        this.memory = new ConsumerMemory(setup.memory(), source::rouse);
        this.filler = new BlockFiller(setup.blocks(), setup.subscription(), timing, assignment, log, memory);
        this.early = new EarlyFlush(setup.blocks(), assignment, setup.awaited(), timing.nowNs());
        this.turns = new MemoryBackoff(memory, source, assignment, filler, pipeline, timing.nowNs());
        this.steering = new ConsumerControl(setup.subscription(), timing, setup.pauses(), assignment, acquisition,
                filler, log,
                seeks);
        this.display = new StateDisplay(timing, setup.pauses(), source, assignment, topicWatch, parking, early, log);
        this.blockBackoff = timing.newBackoff();
    }

    void start() {
        source.useMemory(memory);
        steering.start(source::rouse);
        source.subscribe(setup.subscription().topics(), this);
    }

    /**
     * Runs one round of the loop. It blocks for one poll and a short wait for the block in flight, apart from requests to the brokers and
     * the ledgers, which have timeouts of their own.
     *
     * @throws RuntimeException from the Kafka client; the caller must replace the client unless the failure is transient
     */
    void step() {
        settle();
        long nowNs = timing.nowNs();
        wakeUp(nowNs);
        turns.attend(backingOff || steering.forbidsFetching(), nowNs);
        filler.fill();
        if (handOver(nowNs)) {
            filler.fill(); // the rest of what was polled begins the next block
        }
        boolean isFull = filler.open().isFull() || !filler.polled().isEmpty() || turns.awaitsCommit();
        assignment.applyPauses(isFull || turns.isYielding() || backingOff || steering.forbidsFetching());
        display.show(backingOff, isFull && pipeline.isBusy(), pipeline.obstacle(), turns::shortage, nowNs);
        try {
            filler.polled().add(source.poll(isFull ? Duration.ZERO : pollTimeout(nowNs)));
        } catch (OffsetOutOfRangeException e) {
            outOfRange(e);
        }
        log.polled();
        setup.failpoints().reach(ConsumerFailpoints.AFTER_POLL);
        filler.fill();
        nowNs = timing.nowNs();
        settle();
        if (!handOver(nowNs) && isFull && pipeline.isBusy()) {
            pipeline.await(COMMIT_WAIT);
        }
    }

    /**
     * Returns whether the consumer is idle, so that the next round will only wait: the source is resting, and no block is open or in
     * flight.
     */
    boolean isResting() {
        return source.isResting() && pipeline.unsettled().isEmpty() && !filler.open().hasProgress();
    }

    private Duration pollTimeout(long nowNs) {
        if (isResting()) {
            return timing.tuning().restingPoll(nowNs);
        }
        long ns = Math.min(timing.pollTimeout().toNanos(), filler.open().dueInNs(nowNs));
        ns = Math.min(ns, turns.longestPollNs());
        if (backingOff) {
            ns = Math.min(ns, backOffUntilNs - nowNs);
        }
        if (filler.open().hasProgress() && early.dueInNs(nowNs) > 0) {
            ns = Math.min(ns, early.dueInNs(nowNs));
        }
        if (pipeline.isBusy() && filler.open().isDue(nowNs)) {
            ns = COMMIT_WAIT.toNanos();
        } else if (wantsEarlyFlush(nowNs)) {
            ns = Math.min(ns, EARLY_WAIT.toNanos());
        }
        // Wait for at least a millisecond, so that an idle loop does not spin.
        return Duration.ofNanos(Math.max(1_000_000, ns));
    }

    /**
     * Handles what has become due between polls: resumes the topic partitions whose pause has ended, takes the ledgers that are waiting to
     * be taken, and follows changes of topics and commands.
     */
    private void wakeUp(long nowNs) {
        if (pipeline.unsettled().isEmpty()) {
            topicWatch.takeRecreated(assignment, identity).forEach(this::recreated);
        }
        topicWatch.look(assignment, source.isResting());
        reassign(parking.follow());
        reassign(steering.findMoved(nowNs));
        if (backingOff && nowNs - backOffUntilNs >= 0) {
            backingOff = false;
        }
        for (OwnedPartition partition : assignment.all()) {
            if (partition.phase().waitsAtMessage() && partition.isAwake(nowNs)) {
                partition.become(PartitionPhase.RUNNING, "trying offset " + partition.readOffset() + " again");
                assignment.seek(partition);
            }
        }
        for (OwnedPartition partition : assignment.inPhase(PartitionPhase.FENCED)) {
            if (partition.isAwake(nowNs)) {
                partition.become(PartitionPhase.ACQUIRING, "the group still assigns it to this consumer");
                partition.sleepUntil(nowNs);
            }
        }
        if (!assignment.inPhase(PartitionPhase.ACQUIRING).isEmpty()) {
            setup.failpoints().reach(ConsumerFailpoints.BEFORE_ACQUIRE);
            acquisition.acquire(nowNs, pipeline.unsettled());
            setup.failpoints().reach(ConsumerFailpoints.AFTER_ACQUIRE);
        }
        acquisition.resolveGaps(nowNs);
        steering.follow(pipeline.unsettled().isPresent());
    }

    /** Resets these topic partitions as if the group had taken them away and assigned them again, so that their ledgers are taken anew. */
    private void reassign(List<TopicPartition> partitions) {
        if (!partitions.isEmpty()) {
            forget(partitions);
            assignment.add(partitions);
        }
    }

    /**
     * Closes the open block and hands it to the commit thread, if it is full, due, or wanted early. Returns whether a block was handed
     * over.
     */
    private boolean handOver(long nowNs) {
        OpenBlock open = filler.open();
        boolean mustClose = open.isFull() || open.isDue(nowNs) || steering.wantsFlush() || hasGap()
                || turns.isYielding();
        if (!mustClose) {
            return wantsEarlyFlush(nowNs) && submit(true);
        }
        if (!open.hasProgress()) {
            if (open.isDue(nowNs)) {
                filler.idle();
                steering.blockEnded();
            }
            return false;
        }
        return submit(false);
    }

    private boolean wantsEarlyFlush(long nowNs) {
        return filler.polled().isEmpty() && filler.open().hasProgress()
                && (early.isAwaited(nowNs)
                        || (early.isDue(nowNs) && !steering.isRefreshing() && !filler.isInferringType()));
    }

    private boolean hasGap() {
        return assignment.inPhase(PartitionPhase.OFFSET_GAP).stream().anyMatch(OwnedPartition::hasUncommitted);
    }

    private boolean submit(boolean isEarly) {
        if (pipeline.unsettled().isPresent()) {
            return false;
        }
        setup.failpoints().reach(ConsumerFailpoints.BEFORE_HAND_OVER);
        turns.handedOver(filler.open().sizeBytes());
        ClosedBlock closed = filler.closeBlock(isEarly);
        early.blockClosed(timing.nowNs());
        pipeline.submit(closed, memory.newViewRoom(closed.block().sizeBytes())); // consume.5
        steering.blockEnded();
        return true;
    }

    /**
     * Handles the result of the block in flight, if there is one: notes a commit, or drops the uncommitted messages so that they are read
     * again.
     */
    private void settle() {
        Optional<Finished> finished = pipeline.take();
        if (finished.isEmpty()) {
            return;
        }
        memory.landed();
        ClosedBlock block = finished.get().block();
        early.finished(finished.get().write(), finished.get().commit());
        if (!finished.get().keepsRows()) {
            filler.takeBack(block);
        }
        switch (finished.get().result()) {
            case Result.Decided(CommitOutcome.Committed c, int rows) -> committed(block, c.ledgerVersions(), rows);
            case Result.Decided(CommitOutcome.Duplicate d, int rows) -> committed(block, d.ledgerVersions(), rows);
            case Result.Decided(CommitOutcome.Fenced f, int rows) -> fenced(block, f.ledgers());
            case Result.Decided(CommitOutcome.Overtaken o, int rows) -> fenced(block, o.ledgers());
            case Result.Decided(CommitOutcome.TableGone g, int rows) ->
                failed("a target table is gone: " + g.tables(), null);
            case Result.Failed(PoisonException poison) -> {
                filler.tracing().poisoned(block, poison);
                dropBoth();
            }
            case Result.Failed(UserException e) when e.code() == ErrorCode.MEMORY_LIMIT_EXCEEDED
                    && block.counts().messages() > 1
                    && memory.canShrinkBlocks() -> {
                log.record("a block is read again in smaller ones: " + e.describe());
                dropBoth();
                turns.startOver(timing.nowNs());
            }
            case Result.Failed(RequestTooLargeException e) when block.counts().messages() > 1
                    && memory.canShrinkBlocks() -> {
                log.record("a block is read again in smaller ones: " + e.getMessage());
                dropBoth();
                turns.startOver(timing.nowNs());
            }
            case Result.Failed(UserException e) when e.code() == ErrorCode.TOO_MANY_PARTS && filler.fallBack(block) -> {
                log.record("a block is read again in smaller ones: " + e.describe());
                dropBoth();
            }
            // The plan stays outdated until this node has applied a statement, which can take long.
            case Result.Failed(StaleViewsException e) -> failed("a block is read again: " + e.getMessage(), null);
            case Result.Failed(StaleBlockException e) -> {
                log.record("a block is read again: " + e.getMessage());
                dropBoth();
            }
            case Result.Failed f -> failed("a block of " + block.counts().messages() + " messages failed", f.cause());
            case Result.TopicRecreated r -> recreated(r.topic());
            case Result.TopicGone g -> gone(block, g.topic());
            case Result.Misplaced m -> {
                dropBoth();
                reassign(block.partitions()
                        .stream()
                        .filter(assignment::isCurrent)
                        .map(OwnedPartition::topicPartition)
                        .toList());
            }
            case Result.Abandoned a -> failed("a block was abandoned", null);
        }
    }

    private void committed(ClosedBlock block, Map<LedgerKey, Integer> versions, int rows) {
        setup.failpoints().reach(ConsumerFailpoints.AFTER_COMMIT);
        blockBackoff.reset();
        filler.tracing().committed(block);
        Map<TopicPartition, OffsetAndMetadata> advisory = new HashMap<>();
        for (int i = 0; i < block.partitions().size(); i++) {
            OwnedPartition partition = block.partitions().get(i);
            LedgerAdvance advance = block.advances().get(i);
            if (!assignment.isCurrent(partition)) {
                continue;
            }
            Integer version = versions.get(advance.key());
            if (version == null) {
                throw new IllegalStateException("the sink committed without the version of " + advance.key());
            }
            partition.wrote(new Versioned<>(advance.next(), version));
            partition.backoff().reset();
            advisory.put(partition.topicPartition(), new OffsetAndMetadata(advance.next().nextOffset(),
                    StartPosition.metadata(advance.next().epoch())));
        }
        log.committed(block.counts(), rows);
        if (!advisory.isEmpty() && !isClosing) {
            source.commitAdvisory(advisory); // step 5 of the commit
            setup.failpoints().reach(ConsumerFailpoints.AFTER_ADVISORY_COMMIT);
        }
    }

    private void fenced(ClosedBlock block, Set<LedgerKey> keys) {
        dropBoth();
        for (OwnedPartition partition : block.partitions()) {
            if (keys.contains(partition.key()) && assignment.isCurrent(partition)) {
                acquisition.fenced(partition);
            }
        }
        log.record("fenced: " + keys + " have another owner; a block of " + block.counts().messages()
                + " messages was dropped");
    }

    private void failed(String what, @Nullable Throwable cause) {
        dropBoth();
        Duration pause = blockBackoff.nextPause();
        backOffUntilNs = timing.inNs(pause);
        backingOff = true;
        if (cause == null) {
            log.record(what);
        } else {
            log.failed(what, cause);
        }
    }

    private void recreated(String topic) {
        takeAnew(topic, "the topic was created again");
    }

    private void gone(ClosedBlock block, String topic) {
        log.record(
                "topic " + topic
                        + " does not exist any more, so its last messages cannot be matched to the ledgers: a block of "
                        + block.counts().messages()
                        + " messages was dropped; messages of other topics are read again");
        takeAnew(topic, "the topic does not exist");
    }

    private void takeAnew(String topic, String why) {
        dropBoth();
        for (OwnedPartition partition : List.copyOf(assignment.all())) {
            if (partition.topicPartition().topic().equals(topic) && partition.phase() == PartitionPhase.RUNNING) {
                partition.become(PartitionPhase.ACQUIRING, why);
            }
        }
    }

    /**
     * Drops the open block and seeks back to the ledgers, after the block in flight was not committed. The open block continues at the
     * offsets where that block ended, so it cannot be committed either.
     */
    private void dropBoth() {
        log.dropped();
        filler.drop();
        assignment.rewind(true);
    }

    private void outOfRange(OffsetOutOfRangeException e) {
        e.offsetOutOfRangePartitions().keySet().forEach(tp -> {
            OwnedPartition partition = assignment.get(tp);
            if (partition != null && partition.phase() == PartitionPhase.RUNNING) {
                if (e instanceof LogTruncationException truncated) {
                    OffsetAndMetadata divergent = truncated.divergentOffsets().get(tp);
                    partition.diverged(divergent == null ? -1 : divergent.offset());
                }
                partition.become(PartitionPhase.OFFSET_GAP,
                        "the broker does not have offset " + partition.readOffset());
                partition.sleepUntil(timing.nowNs());
            }
        });
    }

    /** Commits all messages that were decoded, within the deadline. Returns false if a block is still open or in flight afterwards. */
    private boolean flush(long deadlineNs) {
        if (!await(deadlineNs)) {
            return false;
        }
        settle();
        if (filler.open().hasProgress() && deadlineNs - timing.nowNs() > 0) {
            submit(false);
            if (!await(deadlineNs)) {
                return false;
            }
            settle();
        }
        return !filler.open().hasProgress();
    }

    private boolean await(long deadlineNs) {
        return pipeline.await(Duration.ofNanos(Math.max(0, deadlineNs - timing.nowNs())));
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        if (!partitions.isEmpty()) {
            assignment.add(partitions);
            log.assigned();
        }
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        if (partitions.isEmpty() || isClosing) {
            return;
        }
        setup.failpoints().reach(ConsumerFailpoints.ON_REVOKE);
        log.revoked();
        boolean isConcerned = filler.open().holdsAny(partitions)
                || pipeline.unsettled().filter(block -> partitions.stream().anyMatch(block::holds)).isPresent();
        if (isConcerned) {
            flush(timing.inNs(timing.tuning().revokeDeadline()));
        }
        setup.failpoints().reach(ConsumerFailpoints.AFTER_REVOKE_FLUSH);
        forget(partitions);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        if (partitions.isEmpty() || isClosing) {
            return;
        }
        log.revoked();
        forget(partitions);
    }

    private void forget(Collection<TopicPartition> partitions) {
        assignment.remove(partitions);
        seeks.forget(partitions);
        filler.polled().drop(partitions);
        if (filler.open().holdsAny(partitions)) {
            // Rows cannot be removed from a block. So the whole open block is dropped, and the messages of the other topic partitions are
            // read again.
            log.dropped();
            filler.drop();
            assignment.rewind(false);
        }
    }

    /** Shows in the consumer's state that the brokers refused its authentication or authorization. */
    void refused(RuntimeException e) {
        display.refused(e);
    }

    /** Commits what was read if the deadline allows, and leaves the group. */
    void close(long deadlineNs, Departure departure) {
        try {
            flush(deadlineNs);
        } finally {
            isClosing = true;
            memory.close();
            steering.close();
            long leftNs = Math.max(Duration.ofMillis(500).toNanos(), deadlineNs - timing.nowNs());
            source.close(Duration.ofNanos(leftNs), departure);
            log.show(List.of());
        }
    }
}
