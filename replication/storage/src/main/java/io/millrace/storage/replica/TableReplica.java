package io.millrace.storage.replica;

import io.millrace.coordination.commit.LogPosition;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.log.IndexedEntry;
import io.millrace.coordination.log.LogReader;
import io.millrace.coordination.log.LogTruncatedException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.replica.ReplicaRegistry;
import io.millrace.coordination.replica.ReplicaState;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.zkrecovery.RescueModeException;
import io.millrace.storage.journal.TailPiece;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.store.PartState;
import io.millrace.storage.store.StoreBatch;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.table.TableStorage;
import io.millrace.storage.transfer.TableState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One table's replica on this node. Its owner thread {@code replica-<table>} runs {@link #doWork}; everything public but that is for any
 * thread. This class orders the steps; the durable state is in {@link AppliedState}.
 */
public final class TableReplica {
    private static final Logger LOG = LoggerFactory.getLogger(TableReplica.class);
    private static final int BATCH = 200;
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(1);

    private final ReplicaSpec spec;
    private final ReplicaContext context;
    private final FetchQueue fetches;
    private final TableStorage storage;
    private final TableLog log;
    private final LogReader reader;
    private final ReplicaRegistry registry;
    private final Signal wakes;
    /** How often the signal had been raised when the owner began its last round. */
    private long wakesSeen;
    private final Signal applied;
    private final AppliedState state;
    private final StateClone clone;
    private final PartInbox inbox;
    private final UndecidedParts undecided;
    private final ProgressPublisher publisher;
    private final FirstFill firstFill;
    private final PartLosses losses;
    private final ReplicaPresence presence;
    private final PollInterval pace;
    private final ReplicaLag lag;
    private final LogComparison comparison;
    private final LogReachability standing;
    private final OwnEntries own = new OwnEntries();
    private final List<LogStop> stops = new CopyOnWriteArrayList<>();

    // Written by the owner thread alone.
    private volatile ReplicaPhase phase = ReplicaPhase.REGISTERING;
    private volatile String lastError = "";
    private volatile boolean isLeaving;
    private volatile long logReadAtMs;

    TableReplica(ReplicaSpec spec, ReplicaContext context, FetchQueue fetches, PollInterval pace) {
        this.pace = pace;
        this.lag = new ReplicaLag(context.ticker(), pace);
        this.spec = spec;
        this.context = context;
        this.fetches = fetches;
        this.storage = TableStorage.open(context.store(), spec.tableId(), spec.layout(), context.clock(),
                context.partIds());
        this.wakes = context.threads().newSignal();
        this.applied = context.threads().newSignal();
        this.state = new AppliedState(context.store(), storage, applied);
        this.clone = new StateClone(state, fetches, context.failpoints());
        this.inbox = new PartInbox(state, storage.index(), loggedAtMs -> context.meters().replicate
                .record(TimeUnit.MILLISECONDS.toNanos(context.clock().millis() - loggedAtMs)));
        this.log = new TableLog(context.znodes(), spec.path(), spec.tableId().toString());
        this.reader = log.newReader();
        this.registry = new ReplicaRegistry(context.znodes(), spec.path());
        this.undecided = new UndecidedParts(spec.path(), storage, context.fence(), log);
        this.publisher = new ProgressPublisher(context, registry, spec, pace);
        this.firstFill = new FirstFill(context.store(), storage, fetches, state.progress().appliedIndex());
        this.presence = new ReplicaPresence(spec, context, registry, log);
        this.losses = new PartLosses(spec, context);
        this.comparison = new LogComparison(spec, context.znodes(), state);
        this.standing = new LogReachability(spec, context, comparison, () -> phase);
        context.store().damageReports().listen(spec.tableId(), part -> {
            inbox.damaged(part);
            wake();
        });
    }

    public UUID tableId() {
        return spec.tableId();
    }

    public TablePath path() {
        return spec.path();
    }

    /** What a write to the table's log names. */
    public LogPosition position() {
        return new LogPosition(spec.path(), spec.tableId().toString(), state.progress().appliedIndex());
    }

    /** This node's name in the table. */
    public String replica() {
        return spec.replica();
    }

    public TableStorage storage() {
        return storage;
    }

    /** What ZooKeeper has of the table's replicas. */
    public ReplicaRegistry registry() {
        return registry;
    }

    public TableLog log() {
        return log;
    }

    /** For merges and drops. */
    public ReplicaChanges changes() {
        return new ReplicaChanges(this, context, fetches, undecided);
    }

    public PartCopies copies() {
        return new PartCopies(this, context, fetches);
    }

    public FirstFill firstFill() {
        return firstFill;
    }

    public PartLosses losses() {
        return losses;
    }

    /** Unix time at which the log was last read; 0 if never. */
    public long logReadAtMs() {
        return logReadAtMs;
    }

    public ReplicaSummary view() {
        Progress now = state.progress();
        ReplicaPhase at = phase;
        String reason = context.fence().rescue().isOn() ? "the node is in rescue mode"
                : !context.znodes().sessionState().isConnected() ? "no session with ZooKeeper"
                        : at == ReplicaPhase.GONE ? "the table is gone from ZooKeeper" : "";
        return new ReplicaSummary(at, now.appliedIndex(), now.stateHash(), reason, storage.knownPartCount(), lastError);
    }

    public LogReachability standing() {
        return standing;
    }

    OwnEntries own() {
        return own;
    }

    /** Another live replica that has not kept up with the log lately, if there is one. Known only while blocks come quickly. */
    public Optional<String> laggingPeer() {
        return publisher.laggingPeer();
    }

    /** The applied index without the last blocks from Kafka, which the replicas report only now and then. */
    public long reportedIndex() {
        return publisher.promptlyPublished(view().appliedIndex());
    }

    LogComparison comparison() {
        return comparison;
    }

    /** A later schema of the table. */
    public void updateLayout(TableLayout next) {
        storage.updateLayout(next);
    }

    /** Part set and applied index of one moment, for a clone; empty while they change, or before the log was ever read. */
    Optional<TableState> state() {
        return phase == ReplicaPhase.FOLLOWING ? state.snapshot() : Optional.empty();
    }

    /**
     * Waits until an entry is applied here.
     *
     * @return false when the deadline came first, or the thread was interrupted, or the replica is closed; the entry will be
     *         applied all the same
     */
    public boolean awaitApplied(long logIndex, Deadline deadline) {
        lookSoon();
        while (true) {
            long seen = applied.count();
            if (state.progress().appliedIndex() >= logIndex) {
                return true;
            }
            if (deadline.isPassed() || phase == ReplicaPhase.CLOSED || phase == ReplicaPhase.GONE) {
                return false;
            }
            try {
                applied.awaitBeyond(seen, Duration.ofNanos(deadline.remainingNs()));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
    }

    /** Whether the replica is being closed or dropped. Its parts may still be here, but nobody checks any more that they are current. */
    public boolean isLeaving() {
        return isLeaving;
    }

    void beginLeaving() {
        isLeaving = true;
    }

    /** Makes the owner thread run a round at once. */
    void wake() {
        wakes.raise();
    }

    /** It counts for every reading of the log that ends after this call. */
    public void addStop(LogStop stop) {
        stops.add(stop);
    }

    public void removeStop(LogStop stop) {
        stops.remove(stop);
    }

    /** Makes the owner read the log at once. */
    public void lookSoon() {
        pace.lookSoon();
        wake();
    }

    /** A fetched and checked part; takes over its reference. */
    void arrived(StoredPart part, long loggedAtMs) {
        inbox.arrived(part, loggedAtMs);
        if (phase == ReplicaPhase.CLOSED) {
            inbox.releaseArrived();
        }
        wake();
    }

    /** See {@link UndecidedParts#discard}. Any thread. */
    void discard(List<PartId> parts) {
        if (!undecided.discard(parts) && phase == ReplicaPhase.CLOSED) {
            context.store().lateDiscards().add(() -> storage.discard(parts)); // this replica has no further round
        }
    }

    /** Prepared parts of this node, which the log names at this index or below, or never will. Any thread. */
    void judgeAt(long logIndex, List<PartId> parts) {
        undecided.decidedAt(logIndex, parts);
    }

    /** Prepared parts of a commit that may have been applied, or may still be, and that nobody tries again. Any thread. */
    void settleLater(List<PartId> parts) {
        undecided.unknown(parts);
        wake();
    }

    /** Call it before a repeat of a block is acknowledged. Queries on this node then owe their readers the rows of the first insert. */
    public void repeatFound() {
        lag.repeatFound();
        lookSoon();
    }

    public ReplicaLag lag() {
        return lag;
    }

    /** Whether queries see all rows of the applied blocks up to this log index. */
    public boolean showsUpTo(long logIndex) {
        return storage.index().holds(Long.MIN_VALUE, logIndex) && !storage.swap().isPending();
    }

    void failed(String error) {
        lastError = error;
    }

    /** Waits for a wake-up since {@link #doWork} last began, or until the next poll is due. */
    void await() throws InterruptedException {
        wakes.awaitBeyond(wakesSeen, isReplyAwaited() ? OwnEntries.REPLY_WAIT : pace.nextWait());
    }

    private boolean isReplyAwaited() {
        return phase == ReplicaPhase.FOLLOWING && own.isWaiting(context.ticker().nanoTime());
    }

    boolean isIdle() {
        return pace.isIdle() && wakes.count() == wakesSeen;
    }

    /** @return how much was done; 0 = idle */
    int doWork() {
        wakesSeen = wakes.count();
        pace.setIdle(false);
        List<OwnEntries.Offer> offers = own.take(state.progress().appliedIndex());
        try {
            // A clone queues every part that is not local, also one that waits in the inbox. That second fetch would never end.
            int done = inbox.takeArrived(part -> fetches.remove(this, part))
                    + inbox.takeDamaged(lost -> fetches.add(this, lost.fact(), lost.origin(), -1));
            standing.foreignLog().filter(_ -> phase.next().contains(ReplicaPhase.GONE)).ifPresent(this::giveUp);
            switch (phase) {
                case REGISTERING -> done += register();
                case FOLLOWING -> done += applyOwn(offers) ? offers.size() : followIfDue();
                case CLONING -> done += cloneState();
                case GONE, CLOSED -> {
                }
            }
            if (phase == ReplicaPhase.FOLLOWING) {
                lag.update(this::showsUpTo);
                firstFill.update(state.progress().appliedIndex(), this::settledEnd);
                undecided.judge(state.progress().appliedIndex(), () -> deadline(SETTLE_TIMEOUT));
                context.store().lateDiscards().retry();
                publisher.publish(state.progress(), done == 0 && !isReplyAwaited());
                pace.setIdle(done == 0 && firstFill.isComplete());
            }
            return done;
        } catch (LogTruncatedException e) {
            standing.setAwaitsPeer(state.progress().appliedIndex() != TableLog.START);
            become(ReplicaPhase.CLONING,
                    "the log starts at " + e.firstKeptIndex() + ", applied is " + state.progress().appliedIndex());
            return 1;
        } catch (TableGoneException e) {
            if (phase != ReplicaPhase.REGISTERING) {
                become(ReplicaPhase.GONE, String.valueOf(e.getMessage()));
            }
            return 0;
        } catch (SupersededException e) {
            throw e; // no retry: the node stops
        } catch (RescueModeException e) {
            firstFill.giveUp();
            lastError = String.valueOf(e.getMessage());
            pace.setIdle(true);
            return 0;
        } catch (CorruptionException e) {
            // This table stalls and reports it; the others go on, and a later round may find it repaired.
            if (!lastError.equals(e.getMessage())) {
                LOG.error("Replica of {} cannot go on: {}", spec.path(), e.getMessage(), e);
            }
            lastError = String.valueOf(e.getMessage());
            return 0;
        } catch (RetriableException | ConflictException | UnknownOutcomeException e) {
            // Logged where it changes what the replica does, and kept for people to read; the next round tries again.
            lastError = String.valueOf(e.getMessage());
            return 0;
        }
    }

    private int register() {
        // Before anything is created: an empty log in its place would reuse every index that was applied here.
        Optional<String> missing = standing.findMissingTable();
        if (missing.isPresent()) {
            giveUp(missing.get());
            return 1;
        }
        standing.compareWithLog();
        if (standing.foreignLog().isPresent()) {
            return 1;
        }
        long appliedIndex = state.progress().appliedIndex();
        Optional<ReplicaState> published = presence.enter(appliedIndex != TableLog.START, this::lookSoon);
        if (published.isEmpty()) {
            lastError = "path " + spec.path()
                    + " in ZooKeeper belongs to another table; drop that one, or choose another path";
            return 0;
        }
        standing.setAwaitsPeer(appliedIndex != TableLog.START && log.firstKeptIndex() > appliedIndex + 1);
        noteOlderDisk(published.get().appliedIndex());
        firstFill.join(this::settledEnd);
        requeueKnown();
        become(ReplicaPhase.FOLLOWING, "registered as " + spec.replica());
        return 1;
    }

    private long settledEnd() {
        return context.fence().readSettled(undecided::endOfLog);
    }

    private void giveUp(String why) {
        lastError = why;
        firstFill.noteGone();
        become(ReplicaPhase.GONE, why);
    }

    /** An index is published only after it is durable, so a disk that is behind its published index is not the one that was here before. */
    private void noteOlderDisk(long publishedIndex) {
        long appliedIndex = state.progress().appliedIndex();
        if (appliedIndex == TableLog.START || appliedIndex >= publishedIndex) {
            return;
        }
        LOG.warn("The data directory is an older copy: replica {} of {} had applied its log up to {}, and is at {} now."
                + " The parts in between must come from other replicas or from Kafka", spec.replica(), spec.path(),
                publishedIndex, appliedIndex);
        // Without the entries in between it may have no replica to clone, and must stay readable.
        if (!standing.awaitsPeer()) {
            firstFill.refill(publishedIndex);
        }
    }

    private void requeueKnown() {
        state.partSet().forEach(part -> queueUnlessLocal(part.fact(), part.origin(), -1));
    }

    /**
     * The part's record decides, and not the store, which also has bytes that are about to be deleted: a copy that a repair has borrowed,
     * or a part that arrived while the table was being closed.
     */
    private void queueUnlessLocal(PartFact fact, String origin, long loggedAtMs) {
        if (storage.index().find(fact.partId()).filter(part -> part.state() == PartState.KNOWN).isPresent()) {
            fetches.add(this, fact, origin, loggedAtMs);
        }
    }

    /** False if they are left to a read of the log, as a stop needs to know ZooKeeper's transaction of each entry. */
    private boolean applyOwn(List<OwnEntries.Offer> offers) {
        if (offers.isEmpty() || !stops.isEmpty() || undecided.hasLeftovers()) {
            offers.forEach(offer -> offer.batch().leave());
            return false;
        }
        context.failpoints().reach(ReplicaFailpoints.BEFORE_READ);
        long nowMs = context.clock().millis();
        offers.stream().skip(1).forEach(offer -> offer.batch().leave());
        apply(offers.stream()
                .map(offer -> new IndexedEntry(offer.logIndex(), offer.entry().at(offer.logIndex()), nowMs, 0))
                .toList(), offers.getFirst().batch()::write);
        offers.forEach(offer -> reader.pass(offer.logIndex()));
        return true;
    }

    private int followIfDue() {
        long nowNs = context.ticker().nanoTime();
        if (!pace.isLookDue(nowNs) || own.isReplyAwaited(nowNs)) {
            return 0;
        }
        pace.takeLook(nowNs);
        try {
            int done = follow();
            standing.setAwaitsPeer(false);
            logReadAtMs = context.clock().millis();
            if (reader.isAtEnd() && stops.isEmpty()) {
                lag.logRead(nowNs, state.progress().appliedIndex());
            }
            if (!reader.isAtEnd() || undecided.hasLeftovers()) {
                pace.lookSoon();
            }
            return done;
        } catch (RuntimeException e) {
            pace.lookSoon();
            throw e;
        }
    }

    // steps 1 to 3 of following
    private int follow() {
        boolean isJudging = undecided.hasLeftovers();
        context.failpoints().reach(ReplicaFailpoints.BEFORE_READ);
        List<IndexedEntry> entries = isJudging
                ? context.fence().readSettled(() -> reader.read(state.progress().appliedIndex(), BATCH))
                : reader.read(state.progress().appliedIndex(), BATCH);
        if (standing.foreignLog().isPresent()) {
            return 1; // found by the check of the connection that this read went over
        }
        for (LogStop stop : stops) {
            entries = stop.admit(entries, state.progress().stateHash());
        }
        if (entries.isEmpty()) {
            if (isJudging) {
                undecided.judgeLeftovers();
            }
            return 0;
        }
        apply(entries, context.store()::commit);
        return entries.size();
    }

    private void apply(List<IndexedEntry> entries, Consumer<StoreBatch> writer) {
        EntryApplication application = new EntryApplication(storage, state.progress());
        entries.forEach(application::apply);
        context.failpoints().reach(ReplicaFailpoints.BEFORE_APPLY);
        losses.record(application.lost(), application.change());
        if (publisher.publishedIndex() > TableLog.START) {
            state.notePublished(application.change(), spec.replica(), publisher.publishedIndex());
        }
        state.note(TailPiece.applied(spec.tableId(), spec.path(), context.clock().millis(),
                state.progress().appliedIndex(), entries), application.change());
        state.commit(application.change().writeWith(writer), application.progress());
        entries.forEach(publisher::applied);
        application.lost().forEach(losses::applied);
        context.failpoints().reach(ReplicaFailpoints.AFTER_APPLY);
        application.removed().forEach(part -> fetches.remove(this, part));
        application.added().forEach(added -> queueUnlessLocal(added.fact(), added.origin(), added.loggedAtMs()));
    }

    private int cloneState() {
        return switch (clone.attempt(this)) {
            case StateClone.Outcome.Taken taken -> {
                stops.forEach(LogStop::skipped);
                standing.setAwaitsPeer(false);
                become(ReplicaPhase.FOLLOWING, "took the state of a peer at " + taken.appliedIndex() + " with "
                        + taken.partCount() + " parts");
                requeueKnown();
                yield 1;
            }
            case StateClone.Outcome.NotNow later -> {
                lastError = later.why();
                standing.setAwaitsPeer(true);
                yield 0;
            }
        };
    }

    private void become(ReplicaPhase to, String why) {
        if (!phase.next().contains(to)) {
            throw new IllegalStateException(
                    "replica of " + spec.path() + ": " + phase + " -> " + to + " (" + why + ")");
        }
        LOG.info("Replica of {}: {} -> {}: {}", spec.path(), phase, to, why);
        phase = to;
        applied.raise();
    }

    /** On the owner thread, as its last act. */
    void close(boolean isDropped) {
        if (phase != ReplicaPhase.CLOSED) {
            become(ReplicaPhase.CLOSED, isDropped ? "dropped" : "closed");
        }
        context.store().damageReports().forget(spec.tableId());
        fetches.removeAll(this);
        presence.leave();
        if (!isDropped) {
            inbox.keepWaiting();
        }
        inbox.releaseArrived();
        if (isDropped) {
            deleteStored();
        } else {
            storage.close();
        }
    }

    /** Deletes what the disk has of a replica whose thread has ended. It may be repeated after a failure. */
    void deleteStored() {
        state.delete();
        firstFill.deleteAll();
        losses.delete();
        storage.drop();
    }

    /** A deadline that starts now. */
    public Deadline deadline(Duration timeout) {
        return Deadline.after(context.ticker(), timeout);
    }
}
