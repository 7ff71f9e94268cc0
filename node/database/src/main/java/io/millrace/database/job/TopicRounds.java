package io.millrace.database.job;

import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.table.distributed.KeyedTables;
import io.millrace.database.table.distributed.ShardNeeds;
import io.millrace.ingest.seek.TableSeek;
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

/** Chooses the next step of a POPULATE from a Kafka table, and makes its cut. Owned by the job's thread. */
final class TopicRounds {
    /** Between two looks at the ledgers while the consumers commit their last blocks. */
    private static final Duration HELD_INTERVAL = Duration.ofMillis(10);
    /** The hold is renewed only between two steps. */
    private static final Duration HOLD_WITHOUT_VIEW = Batches.QUIET_STEP_TIME.plus(JobMarks.LONGEST_FREEZE);

    private final JobServices shared;
    private final DdlService ddl;
    private final TopicBatches reading;
    private Deadline nextRound;
    /** When this node ends the hold, whatever the job says. */
    private Deadline heldUntil;
    private String lastHold = "";
    private Optional<UUID> held = Optional.empty();

    TopicRounds(JobServices shared, DdlService ddl, TopicBatches reading) {
        this.shared = shared;
        this.ddl = ddl;
        this.reading = reading;
        this.nextRound = shared.deadline(Duration.ZERO);
        this.heldUntil = nextRound;
    }

    /** Holds the consumers of this node while the job asks for it. That only lets the cut succeed; its safety is in the ledgers' versions. */
    void followHold(JobScene scene) {
        String hold = scene.job().progress().hold();
        if (!hold.equals(lastHold)) {
            lastHold = hold;
            heldUntil = shared.deadline(hold.isEmpty() ? Duration.ZERO : JobMarks.LONGEST_FREEZE);
        }
        // Without a live view, the consumers would only fail to commit.
        boolean isAlone = scene.catalog().viewsOf(scene.source().name()).allMatch(TableEntry::isFilling);
        if (isAlone || !hold.isEmpty()) {
            held = Optional.of(scene.source().uuid());
            shared.tables()
                    .consumption()
                    .hold(held.get(), Optional.of(isAlone ? shared.deadline(HOLD_WITHOUT_VIEW) : heldUntil));
        } else {
            release();
        }
    }

    void release() {
        held.ifPresent(table -> shared.tables().consumption().hold(table, Optional.empty()));
        held = Optional.empty();
    }

    /** Returns the pause after the step. */
    Duration advance(JobScene scene) {
        Job job = scene.job();
        TopicShare share = reading.shareOf(job);
        if (!share.isBetweenRounds()) {
            return reading.copyBatch(scene);
        }
        boolean isHeld = !job.progress().hold().isEmpty();
        if (isHeld && heldUntil.isPassed()) {
            shared.znodes().tryReplace(scene.stored(), job.withShares(job.progress().shares(), ""));
            return Duration.ZERO;
        }
        if (share.isComplete() && (share.isNear() || isHeld) && tryEnd(scene)) {
            return Duration.ZERO;
        }
        if (!isHeld && (share.isNear() || !share.isComplete()) && !nextRound.isPassed()) {
            return JobTask.INTERVAL;
        }
        nextRound = shared.deadline(JobTask.INTERVAL);
        reading.beginRound();
        TopicShare claimed = isHeld ? share : reading.claimed(scene);
        TopicShare round = TopicBatches.roundOf(claimed, reading.ledgersOf(Stream.of(claimed)));
        reading.write(scene, round.isBetweenRounds() && !isHeld ? round.near(true) : round);
        return round.equals(share) && isHeld ? HELD_INTERVAL : Duration.ZERO;
    }

    /** Steps 4 and 5. Returns whether there was something to do. */
    private boolean tryEnd(JobScene scene) {
        Job job = scene.job();
        Map<String, TopicShare> shares = job.progress().shares();
        if (!shared.storage()
                .topologies()
                .current()
                .names()
                .stream()
                .allMatch(shard -> shares.getOrDefault(shard, TopicShare.NONE).isComplete())) {
            return false;
        }
        Map<String, Versioned<LedgerState>> ledgers = reading.ledgersOf(shares.values().stream());
        List<TopicShare.Cursor> cursors = shares.values().stream().flatMap(share -> share.cursors().stream()).toList();
        if (cursors.stream()
                .allMatch(cursor -> cursor.next() == TopicBatches.ledgerOf(cursor, ledgers).value().nextOffset())) {
            if (reading.isStillComplete(scene)) {
                cut(new JobScene(scene.stored(), shared.catalog().require()), ledgers);
            }
            return true;
        }
        boolean mayMeet = cursors.stream()
                .allMatch(cursor -> cursor.next() <= TopicBatches.ledgerOf(cursor, ledgers).value().nextOffset());
        if (job.progress().hold().isEmpty() && mayMeet && shares.values().stream().allMatch(TopicShare::isNear)) {
            Map<String, TopicShare> next = new TreeMap<>(shares);
            next.replaceAll((_, share) -> share.near(false));
            shared.znodes().tryReplace(scene.stored(), job.withShares(next, shared.node().newUuid().toString()));
            shared.reach(JobFailpoints.AFTER_FREEZE);
            return true;
        }
        return false;
    }

    /** Takes every ledger from its consumer, which gets it back only once its node has the view. */
    private void cut(JobScene scene, Map<String, Versioned<LedgerState>> ledgers) {
        if (!JobScene.isAtWorkIn(scene.catalog(), scene.job().id())) {
            return;
        }
        Ledgers all = shared.tables().services().kafka().ledgers();
        List<ZnodeOp> ops = new ArrayList<>();
        boolean isPinned = shared.shardsFor(ops).size() > 1
                && ShardNeeds.of(scene.source(), new KeyedTables(scene.catalog())).pinnedBy().isPresent();
        Set<String> groups = new TreeSet<>();
        scene.job().progress().shares().forEach((shard, share) -> share.cursors().forEach(cursor -> {
            Versioned<LedgerState> ledger = TopicBatches.ledgerOf(cursor, ledgers);
            LedgerState next = ledger.value().takenBy(TableSeek.OWNER, all.newToken());
            ops.add(new ZnodeOp.SetData(cursor.ledger(),
                    (isPinned && cursor.next() > cursor.first() ? pinned(next, shard, cursor) : next).encode(),
                    ledger.version()));
            groups.add(cursor.key().group());
        }));
        groups.forEach(group -> ops.addAll(all.restores().announce(group)));
        new JobCut(shared, ddl).finishView(scene, shared.znodes().reportOf(scene.job()), ops);
    }

    /** The live rows of a topic partition must meet its history. */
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
