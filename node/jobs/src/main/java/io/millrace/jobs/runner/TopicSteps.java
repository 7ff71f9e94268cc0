package io.millrace.jobs.runner;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.table.distributed.KeyedTables;
import io.millrace.database.table.distributed.ShardNeeds;
import io.millrace.ingest.seek.TableSeek;
import io.millrace.jobs.decision.TopicDecision;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.JobPhase;
import io.millrace.jobs.state.RunningJob;
import io.millrace.jobs.state.TopicShare;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Lets a POPULATE from a Kafka table catch up with the table's consumers. It begins each pass over the messages that they have committed,
 * pauses the consumers when little is left, and then makes the view go live. {@link TopicBatches} copies the messages. The job's thread
 * owns this object.
 */
final class TopicSteps {
    /**
     * The pause between two looks at the committed offsets while the consumers, which the job has told to stop fetching, commit their last
     * blocks.
     */
    private static final Duration HELD_INTERVAL = Duration.ofMillis(10);
    /**
     * How long the consumers of a Kafka table are paused at a time while all its views are still being populated. The pause is renewed only
     * between two steps of the job, so it must outlast the longest step.
     */
    private static final Duration HOLD_WITHOUT_VIEW = Batches.QUIET_STEP_TIME.plus(JobMarks.LONGEST_FREEZE);

    private final JobServices services;
    private final Batches batches;
    private final TopicBatches topics;
    private final RoundTimers timers;
    private final Cutover cutover;
    /** The Kafka table whose consumers this object has paused on this node. */
    private Optional<UUID> heldTable = Optional.empty();

    TopicSteps(JobServices services, Batches batches, TopicBatches topics, RoundTimers timers, Cutover cutover) {
        this.services = services;
        this.batches = batches;
        this.topics = topics;
        this.timers = timers;
        this.cutover = cutover;
    }

    /**
     * Reads the shards and, if they are needed, the consumers' committed offsets, and returns the object that decides the POPULATE's next
     * step from them.
     */
    TopicDecision look(Job job) {
        Topologies topologies = services.storage().topologies();
        List<String> shards = topologies.current().names();
        if (!shards.containsAll(job.progress().shares().keySet())) {
            shards = topologies.fresh().names(); // a new shard must not be taken for one that is gone
        }
        return new TopicDecision(job, services.ownShard(), shards,
                () -> topics.ledgersOf(job.progress().shares().values().stream()),
                timers.timeouts(job.progress().hold()));
    }

    /**
     * Pauses this node's consumers of the source while the job asks for that, or while the table has no live view, and lets them go on
     * otherwise. The pause only gives the job a chance to catch up. Correctness does not depend on it, because the transaction that makes
     * the view live fails if a consumer has committed meanwhile.
     */
    void followHold(RunningJob running) {
        String hold = running.job().progress().hold();
        Deadline holdEnd = timers.endOf(hold);
        // If the table has no live view, its consumers would read blocks that they cannot commit.
        boolean lacksLiveView = running.catalog().viewsOf(running.source().name()).allMatch(TableEntry::isFilling);
        if (lacksLiveView || !hold.isEmpty()) {
            heldTable = Optional.of(running.source().uuid());
            services.tables()
                    .consumption()
                    .hold(heldTable.get(), Optional.of(lacksLiveView ? services.deadline(HOLD_WITHOUT_VIEW) : holdEnd));
        } else {
            releaseConsumers();
        }
    }

    void releaseConsumers() {
        heldTable.ifPresent(table -> services.tables().consumption().hold(table, Optional.empty()));
        heldTable = Optional.empty();
    }

    /**
     * Begins the job's next pass over this shard's topic partitions, up to the offsets that the consumers have committed. Returns how long
     * the job's thread should pause afterwards.
     */
    Duration openRound(RunningJob running) {
        TopicShare share = running.job().shareOf(services.ownShard());
        boolean isHeld = running.job().phase() == JobPhase.HOLDING;
        timers.roundOpened();
        batches.beginRound();
        TopicShare claimed = isHeld ? share : topics.claimed(running);
        TopicShare round = claimed.roundUpTo(topics.ledgersOf(Stream.of(claimed)));
        topics.write(running, round.isBetweenRounds() && !isHeld ? round.withNearEnd(true) : round);
        return round.equals(share) && isHeld ? HELD_INTERVAL : Duration.ZERO;
    }

    /**
     * Asks all nodes to pause their consumers of the source, so that the job can catch up with them. If the job does not finish during this
     * pause, each shard must nearly catch up again before the consumers are paused once more.
     */
    void hold(RunningJob running) {
        Map<String, TopicShare> shares = new TreeMap<>(running.job().progress().shares());
        shares.replaceAll((_, share) -> share.withNearEnd(false));
        services.znodes()
                .tryReplace(running.stored(), running.job().withShares(shares, services.node().newUuid().toString()));
        services.reach(JobFailpoints.AFTER_FREEZE);
    }

    void endHold(RunningJob running) {
        Job job = running.job();
        services.znodes().tryReplace(running.stored(), job.withShares(job.progress().shares(), ""));
    }

    /**
     * Makes the populated view go live, unless a consumer has committed since the {@code ledgers}, the znodes with the consumers' offsets,
     * were read. The transaction takes every ledger away from its consumer, which gets it back only once its node has the new view.
     */
    void cutOver(RunningJob running, Map<String, Versioned<LedgerState>> ledgers) {
        if (!topics.isStillComplete(running)) {
            return;
        }
        RunningJob now = new RunningJob(running.stored(), services.catalog().require());
        if (!RunningJob.isAtWorkIn(now.catalog(), now.job().id())) {
            return;
        }
        Ledgers all = services.tableServices().kafka().ledgers();
        List<ZnodeOp> ops = new ArrayList<>();
        boolean isPinned = services.shardsFor(ops).size() > 1
                && ShardNeeds.of(now.source(), new KeyedTables(now.catalog())).pinnedBy().isPresent();
        Set<String> groups = new TreeSet<>();
        now.job().progress().shares().forEach((shard, share) -> share.cursors().forEach(cursor -> {
            Versioned<LedgerState> ledger = cursor.ledgerIn(ledgers);
            LedgerState next = ledger.value().takenBy(TableSeek.OWNER, all.newToken());
            ops.add(new ZnodeOp.SetData(cursor.ledger(),
                    (isPinned && cursor.next() > cursor.first() ? pinned(next, shard, cursor) : next).encode(),
                    ledger.version()));
            groups.add(cursor.key().group());
        }));
        groups.forEach(group -> ops.addAll(all.restores().announce(group)));
        cutover.finishView(now, services.znodes().reportOf(now.job()), ops);
    }

    /**
     * Pins a topic partition to the shard into which the job has written its older rows, so that newer versions of a key meet the older
     * ones.
     */
    private static LedgerState pinned(LedgerState ledger, String shard, TopicShare.Cursor cursor) {
        if (!ledger.shard().isEmpty() && !ledger.shard().equals(shard)) {
            throw new UserException(ErrorCode.INCORRECT_DATA,
                    "The history of " + cursor.key().topic() + "-" + cursor.key().topicPartition() + " is in shard "
                            + shard
                            + ", and its consumer has moved to shard " + ledger.shard()
                            + " meanwhile. Send the statement again");
        }
        return ledger.withShard(shard);
    }
}
